package io.epona.broker.storage.index;

import io.epona.broker.storage.index.JournalSegmentIndex.IndexMatches;
import io.epona.journal.JournalSegment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Uses the segment indexes to rule out large records, in any order, that cannot match a query. Event loop only. */
public final class QueryIndexPrefilter {
    /** The most positions and segments whose results are cached. */
    private static final int CACHE_LIMIT = 32 * 1024;

    private final IndexedJournal journal;
    private final MessageIndexQuery query;

    /** By the base position of the segment; a null value if it has no usable index. */
    private final Map<Long, IndexMatches> results = new HashMap<>();

    private int cachedCount;

    /** @param query null for all records */
    public QueryIndexPrefilter(IndexedJournal journal, MessageIndexQuery query) {
        this.journal = journal;
        this.query = query;
    }

    /** Whether the record at a position may match and has to be read. Blocks during an index lookup. */
    public boolean mayMatch(long position, JournalReadBudget budget) {
        if (query == null) {
            return true;
        }
        JournalSegment segment = journal.journal().segment(position);
        if (!results.containsKey(segment.basePosition())) {
            lookUp(segment);
            budget.charge(IndexedJournalScan.INDEX_COST);
        }
        IndexMatches matches = results.get(segment.basePosition());
        return matches == null || position >= matches.end() || Arrays.binarySearch(matches.positions(), position) >= 0;
    }

    private void lookUp(JournalSegment segment) {
        if (cachedCount > CACHE_LIMIT) {
            results.clear();
            cachedCount = 0;
        }
        IndexMatches matches = journal.find(segment, query);
        results.put(segment.basePosition(), matches);
        cachedCount += 1 + (matches == null ? 0 : matches.positions().length);
    }
}
