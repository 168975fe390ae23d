package io.epona.broker.index;

import io.epona.broker.index.SegmentIndex.Places;
import io.epona.broker.queue.ScanBudget;
import io.epona.broker.selector.Selector;
import io.epona.journal.JournalSegment;
import java.util.Arrays;

/**
 * Tells which messages in the log a selector may select, without reading them. Remembers what the index of one segment says, which
 * stays true since records do not change: a consumer can keep a sieve for as long as it lives. Event loop only.
 */
public final class Sieve {
    /** An index takes about as long to ask as so much of messages to read, so queues with few in a segment do without. */
    private static final int FIRST_LENGTH = 32 * 1024;

    /** A segment whose index was of no use may get one while its messages are read: it is asked again after so much. */
    private static final int AGAIN_LENGTH = 16 * 1024 * 1024;

    /** A shorter message is not much quicker to read. */
    private static final int LEAST_LENGTH = 1024;

    private final IndexedLog log;
    private final Selector selector;

    /** What an index has said of the log from {@link #placesBase} on; null if none has. */
    private Places places;

    private long placesBase;

    // The segment whose messages are let through for want of an answer, and how much more of them before its index is
    // asked
    private long readBase;
    private long readEnd;
    private long leftLength;

    Sieve(IndexedLog log, Selector selector) {
        this.log = log;
        this.selector = selector;
    }

    /**
     * Whether a message has to be read. Blocks when it asks an index.
     *
     * @param position of its record, negative for one in memory
     * @param budget pays for asking an index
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
