package io.epona.broker.index;

import io.epona.broker.index.SegmentIndex.Places;
import io.epona.broker.queue.ScanBudget;
import io.epona.broker.selector.Selector;
import io.epona.journal.JournalSegment;
import java.util.Arrays;

/**
 * Uses the segment indexes to rule out messages that a selector cannot match, without reading them. Caches the result
 * for one segment. Records never change, so a consumer can keep one instance for its lifetime. Event loop only.
 */
public final class Sieve {
    /** An index lookup takes about as long as reading this many bytes, so a queue with less in a segment skips it. */
    private static final int FIRST_LENGTH = 32 * 1024;

    /**
     * A segment without a usable index may get one while it is read, so the lookup is retried after this many bytes.
     */
    private static final int AGAIN_LENGTH = 16 * 1024 * 1024;

    /** The minimum cost of a message: a smaller one is not much faster to read. */
    private static final int LEAST_LENGTH = 1024;

    private final IndexedLog log;
    private final Selector selector;

    /** The cached index result, which applies from {@link #placesBase} on; null if there is none. */
    private Places places;

    private long placesBase;

    // The segment whose messages pass unfiltered for lack of an index result, and the bytes left until a lookup.
    private long readBase;
    private long readEnd;
    private long leftLength;

    Sieve(IndexedLog log, Selector selector) {
        this.log = log;
        this.selector = selector;
    }

    /**
     * Whether a message may match and has to be read. Blocks during an index lookup.
     *
     * @param position the position of its record, negative for a message in memory
     * @param budget is charged for index lookups
     */
    public boolean lets(long position, int length, ScanBudget budget) {
        if (position >= 0 && !isKnown(position) && isWorthAsking(position, length)) {
            ask(position, budget);
        }
        return !isKnown(position) || Arrays.binarySearch(places.positions(), position) >= 0;
    }

    private boolean isKnown(long position) {
        return places != null && position >= placesBase && position < places.end();
    }

    private boolean isWorthAsking(long position, int length) {
        if (!log.hasIndexes()) {
            return false;
        }
        if (position < readBase || position >= readEnd) {
            JournalSegment segment = log.journal().segment(position);
            readBase = segment.basePosition();
            readEnd = readBase + segment.length();
            leftLength = FIRST_LENGTH;
        }
        leftLength -= Math.max(LEAST_LENGTH, length);
        return leftLength < 0;
    }

    private void ask(long position, ScanBudget budget) {
        leftLength = AGAIN_LENGTH;
        // Properties may have been declared since the last time.
        Sought sought = log.sought(selector);
        Places found = sought == null ? null : log.find(log.journal().segment(position), sought);
        if (found != null) {
            budget.chargeMessage(FIRST_LENGTH, found.positions().length);
            places = found;
            placesBase = readBase;
        }
    }
}
