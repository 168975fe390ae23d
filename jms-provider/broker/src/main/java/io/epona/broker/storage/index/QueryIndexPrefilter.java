package io.epona.broker.storage.index;

import io.epona.journal.JournalSegment;
import java.util.HashMap;
import java.util.Map;

/** Uses the segment indexes to rule out large records, in any order, that cannot match a query. Event loop only. */
public final class QueryIndexPrefilter {
    /** The most positions and segments whose results are cached. */
    private static final int CACHE_LIMIT = 32 * 1024;

    private final IndexedJournal journal;
    private final MessageIndexQuery query;

    /** The lookups that have ended, by the base position of the segment. */
    private final Map<Long, IndexLookup> results = new HashMap<>();
    /** Null unless a lookup is under way. */
    private IndexLookup pending;

    private int cachedCount;

    /** @param query null for all records */
    public QueryIndexPrefilter(IndexedJournal journal, MessageIndexQuery query) {
        this.journal = journal;
        this.query = query;
    }

    /** Whether the record at a position may match and has to be read. True while the budget awaits the index. */
    public boolean mayMatch(long position, JournalReadBudget budget) {
        if (query == null) {
            return true;
        }
        JournalSegment segment = journal.journal().segment(position);
        boolean isKnown = results.containsKey(segment.basePosition()) || lookUp(segment, budget);
        return !isKnown || results.get(segment.basePosition()).mayMatch(position);
    }

    /** Returns whether the lookup has ended. */
    private boolean lookUp(JournalSegment segment, JournalReadBudget budget) {
        if (pending == null || !pending.isFor(segment.basePosition())) {
            pending = journal.find(segment, query);
            budget.charge(IndexLookup.COST);
        }
        if (!budget.require(pending.fetch())) {
            return false;
        }
        if (cachedCount > CACHE_LIMIT) {
            results.clear();
            cachedCount = 0;
        }
        results.put(segment.basePosition(), pending);
        cachedCount += 1 + (pending.matches() == null ? 0 : pending.matches().positions().length);
        pending = null;
        return true;
    }
}
