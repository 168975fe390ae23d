package io.epona.broker.storage.index;

import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.journal.JournalSegment;

/**
 * Uses the segment indexes to rule out messages that a selector cannot match, without reading them. Caches the result
 * for one segment. Records never change, so a consumer can keep one instance for its lifetime. Event loop only.
 */
public final class SelectorIndexPrefilter {
    /** An index lookup takes about as long as reading this many bytes, so a queue with less in a segment skips it. */
    private static final int FIRST_LENGTH = 32 * 1024;

    /**
     * A segment without a usable index may get one while it is read, so the lookup is retried after this many bytes.
     */
    private static final int AGAIN_LENGTH = 16 * 1024 * 1024;

    /** The minimum cost of a message: a smaller one is not much faster to read. */
    private static final int LEAST_LENGTH = 1024;

    private final IndexedJournal journal;
    private final MessageSelector selector;

    /** The last lookup that had a result; null if there is none. */
    private IndexLookup known;
    /** Null unless a lookup is under way. */
    private IndexLookup pending;

    // The segment whose messages pass unfiltered for lack of an index result, and the bytes left until a lookup.
    private long readBase;
    private long readEnd;
    private long leftLength;

    SelectorIndexPrefilter(IndexedJournal journal, MessageSelector selector) {
        this.journal = journal;
        this.selector = selector;
    }

    /**
     * Whether a message may match and has to be read. True while the index is being read: the budget then awaits
     * that read, and the caller asks again afterwards.
     *
     * @param position the position of its record, negative for a message in memory
     * @param budget is charged for index lookups
     */
    public boolean mayMatch(long position, int length, QueueScanBudget budget) {
        if (pending == null && position >= 0 && !isKnown(position) && isWorthLookup(position, length)) {
            lookUp(position);
        }
        if (pending != null && pending.fetch()) {
            takeResult(budget);
        } else if (pending != null && pending.isFor(position) && !isKnown(position)) {
            budget.awaitRead();
        }
        return known == null || known.mayMatch(position);
    }

    private boolean isKnown(long position) {
        return known != null && known.covers(position);
    }

    private boolean isWorthLookup(long position, int length) {
        if (!journal.hasIndexes()) {
            return false;
        }
        if (position < readBase || position >= readEnd) {
            JournalSegment segment = journal.journal().segment(position);
            readBase = segment.basePosition();
            readEnd = readBase + segment.length();
            leftLength = FIRST_LENGTH;
        }
        leftLength -= Math.max(LEAST_LENGTH, length);
        return leftLength < 0;
    }

    private void lookUp(long position) {
        leftLength = AGAIN_LENGTH;
        // Properties may have been declared since the last time.
        MessageIndexQuery query = journal.queryFor(selector);
        pending = query == null ? null : journal.find(journal.journal().segment(position), query);
    }

    private void takeResult(QueueScanBudget budget) {
        if (pending.matches() != null) {
            budget.chargeMessage(FIRST_LENGTH, pending.matches().positions().length);
            known = pending;
        }
        pending = null;
    }
}
