package io.epona.broker.storage.archive;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.NumbersGivenDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Durability;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Maps journal segments to message numbers. Numbers ascend through the journal, so the first record in a segment with a
 * new number bounds all earlier ones. The clock is not used, because numbers may be ahead of it. Event loop only.
 */
public final class SegmentMessageNumberRanges {
    /** The result of a search whose caller must park, and then search again. */
    public static final long AWAITING_READ = -2;

    private static final AsyncLogger LOGGER = AsyncLogger.of(SegmentMessageNumberRanges.class);
    private static final long UNKNOWN = -1;

    private final Journal journal;
    private final LongSupplier lastNumber;
    /** Cached bounds, by segment base position. */
    private final TreeMap<Long, Long> bounds = new TreeMap<>();

    /** Where the search for a bound continues after a read, by segment base position. */
    private final TreeMap<Long, Long> probed = new TreeMap<>();

    private final JournalRecordView record = new JournalRecordView();
    private final JournalMessageRecord message = new JournalMessageRecord();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private long markedEnd = UNKNOWN;
    private long droppedBeforeStart;

    SegmentMessageNumberRanges(Journal journal, LongSupplier lastNumber) {
        this.journal = journal;
        this.lastNumber = lastNumber;
    }

    /**
     * Called at the end of a duty cycle. If it started a segment, journals the last number, so that the bound is tight
     * and quick to find.
     */
    public void markNewSegment(JournalEffectWriter effects) {
        if (journal.appendPosition() <= markedEnd) {
            return;
        }
        if (markedEnd != UNKNOWN) {
            effects.require(Durability.OS).run(() -> effects.numbersGiven(lastNumber.getAsLong(), 0));
        }
        // The starts of the new segments are still in memory, so their bounds cost no read now.
        for (long at = markedEnd; at != UNKNOWN && at < journal.appendPosition(); at = endOf(segmentAt(at))) {
            before(at, false);
        }
        markedEnd = endOf(segmentAt(journal.appendPosition()));
    }

    /**
     * Whether the bounds of the segment with this position and of the next one are in memory. If not, the caller may
     * park. Compaction calls this before the log starts there, so that {@link #dropped} does not block afterwards.
     */
    public boolean fetch(long position) {
        return before(position, false) != AWAITING_READ && before(endOf(segmentAt(position)), false) != AWAITING_READ;
    }

    /**
     * An upper bound of the message numbers before the segment with this position. Blocks once for a segment that
     * predates this incarnation and has not been fetched.
     */
    public long before(long position) {
        return before(position, true);
    }

    private long before(long position, boolean mayBlock) {
        JournalSegment segment = segmentAt(position);
        Long known =
                segment.basePosition() == 0 ? Long.valueOf(droppedBeforeStart) : bounds.get(segment.basePosition());
        if (known != null) {
            return known;
        }
        long bound = boundFrom(segment, mayBlock);
        if (bound == AWAITING_READ) {
            return bound;
        } else if (bound == UNKNOWN) {
            return lastNumber.getAsLong();
        }
        bounds.headMap(journal.oldestPosition()).clear();
        probed.headMap(journal.oldestPosition()).clear();
        bounds.put(segmentAt(position).basePosition(), bound);
        return bound;
    }

    /**
     * Notes that another log has dropped the messages up to a number. A log that was bootstrapped or copied from it
     * starts at position 0, and may still lack them.
     */
    public void setDroppedElsewhere(long number) {
        if (number > 0 && journal.oldestPosition() == 0) {
            long bound = boundFrom(segmentAt(0), true);
            droppedBeforeStart = bound == UNKNOWN ? number : Math.min(bound, number);
        }
    }

    private long boundFrom(JournalSegment first, boolean mayBlock) {
        JournalSegment segment = first;
        long bound = probe(segment, mayBlock);
        while (bound == UNKNOWN && endOf(segment) < journal.appendPosition()) {
            segment = journal.segment(endOf(segment));
            bound = bounds.containsKey(segment.basePosition())
                    ? bounds.get(segment.basePosition())
                    : probe(segment, mayBlock);
        }
        return bound;
    }

    /** An upper bound of the message numbers that were dropped from the journal. */
    public long dropped() {
        return before(journal.oldestPosition());
    }

    /**
     * The start of the last segment that no higher-numbered message precedes, or the start of the journal.
     *
     * @return {@link #AWAITING_READ} if that is not known yet
     */
    public long startFor(long number) {
        long low = journal.oldestPosition();
        long high = segmentAt(journal.appendPosition()).basePosition();
        while (low < high) {
            long middle = segmentAt(Math.max(endOf(segmentAt(low)), (low + high) >>> 1))
                    .basePosition();
            long bound = before(middle, false);
            if (bound == AWAITING_READ) {
                return bound;
            } else if (bound <= number) {
                low = middle;
            } else {
                high = segmentAt(middle - 1).basePosition();
            }
        }
        return low;
    }

    private JournalSegment segmentAt(long position) {
        return journal.segment(Math.max(journal.oldestPosition(), Math.min(position, journal.appendPosition() - 1)));
    }

    private static long endOf(JournalSegment segment) {
        return segment.basePosition() + segment.length();
    }

    private long probe(JournalSegment segment, boolean mayBlock) {
        long base = segment.basePosition();
        long end = Math.min(endOf(segment), journal.appendPosition());
        JournalCursor cursor = journal.cursor(probed.getOrDefault(base, base), end);
        try {
            while (mayBlock || cursor.fetch()) {
                if (!cursor.next(record)) {
                    probed.put(base, end);
                    return UNKNOWN;
                }
                long bound = boundOfRecord();
                if (bound != UNKNOWN) {
                    return bound;
                }
            }
            probed.put(base, cursor.position());
            return AWAITING_READ;
        } catch (JournalFailedException e) {
            // The next segment's bound holds for this one, too.
            LOGGER.warn("segment cannot be read: segment={} cause={}", segment.file(), e.getMessage());
            probed.put(base, end);
            return UNKNOWN;
        }
    }

    private long boundOfRecord() {
        if (record.type() == EffectType.NUMBERS_GIVEN.id()) {
            return new NumbersGivenDecoder()
                    .wrapAndApplyHeader(record.buffer(), record.offset(), header)
                    .lastMessage();
        }
        return switch (EffectType.roleOf(record.type())) {
            case QUEUED -> message.wrap(record) && message.isAdded() ? message.number() - 1 : UNKNOWN;
            case COMMIT ->
                new PendingCommittedDecoder()
                                .wrapAndApplyHeader(record.buffer(), record.offset(), header)
                                .shift()
                        - 1;
            case PENDING, ARCHIVED, REMOVAL, REQUEUE, NONE -> UNKNOWN;
        };
    }
}
