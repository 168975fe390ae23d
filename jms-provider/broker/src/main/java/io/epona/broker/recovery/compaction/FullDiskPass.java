package io.epona.broker.recovery.compaction;

import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.journal.Journal;

/**
 * Decides when a lack of space is worth compacting the whole log, however much of it is live. Segments are dropped only
 * in order, so garbage is freed only by copying all that precedes it. Event loop only.
 *
 * <p>An <i>early</i> pass starts once the garbage exceeds the room that is left, so that sends have that room while it
 * copies. It ends when the room is ample again, and gives way to an ordinary pass if the disk becomes full.
 *
 * <p>The size of the live data is an estimate. A pass starts on the most hopeful one, and learns its error, so that a
 * pass that gains nothing is not repeated.
 */
final class FullDiskPass {
    private static final long NONE = -1;

    /** A queue entry's estimate allows for a record of its own. In a batch, its message takes up to this much less. */
    private static final int OVERESTIMATE_PER_ENTRY = 74;

    /** The bounds of the garbage that starts a pass, as fractions of a segment. It is less when the reserve is low. */
    private static final int MAX_GARBAGE_DIVISOR = 2;

    private static final int MIN_GARBAGE_DIVISOR = 256;

    /**
     * Some copies are larger than their originals, as those of rescheduled messages. That may cost this fraction of a
     * segment in total.
     */
    private static final int LOSS_DIVISOR = 4;

    /** An early pass copies at most this multiple of the garbage that it expects to free. */
    private static final int MAX_EARLY_COPY_FACTOR = 16;

    /** With less room than this, history, backups and standbys would soon have to give way. */
    private static final int MIN_AMPLE_SEGMENTS = 4;

    /** The share of its initial room that an early pass releases only as it advances. */
    private static final double PACED_SHARE = 0.75;

    private final Journal journal;
    private final DiskReserve reserve;
    private final JournalRetention retention;

    private long start;
    private long end = NONE;
    private boolean isEarly;

    /** Whether history must give way on a disk that is filling up, so that the live messages before it are copied. */
    private boolean isReachingHistory;
    /** The space that clients get in step with the pass: a part of the reserve or, if it is early, of the room. */
    private long pacedLength;
    /** The estimate at the start of the pass, less what it has freed. */
    private long unfoundLength;

    /**
     * The garbage that would be estimated for a log without any. A pass measures it, and the value holds while the log
     * has that pass's copies.
     */
    private long error;

    private long errorEnd;
    private long lostLength;

    /** Whether only compaction has changed the log since the last pass began. */
    private boolean isUndisturbed;

    FullDiskPass(Journal journal, DiskReserve reserve, JournalRetention retention) {
        this.journal = journal;
        this.reserve = reserve;
        this.retention = retention;
    }

    /** Whether clients may have to wait for a pass. */
    boolean pacesReserve() {
        return end != NONE && !isEarly || journal.isFull();
    }

    /** Whether an early pass is under way. */
    boolean isEarly() {
        return (end != NONE && isEarly || isReachingHistory) && !journal.isFull();
    }

    /** Whether clients use up the room faster than an early pass advances. */
    boolean isBehind() {
        return isEarly()
                && (isReachingHistory
                        ? room() < journal.segmentLength()
                        : room() < pacedLength * remainingShare(journal.oldestPosition()));
    }

    /** Whether dropped segments take half of the room on this disk, as they may while a backup keeps them. */
    boolean awaitsRemovals() {
        long unremoved = journal.capacity() - journal.logLength() - journal.freeLength();
        return unremoved > Math.max(0, journal.freeLength() - journal.reserveLength() - journal.segmentLength());
    }

    /** Whether the log can grow by this much, and by several segments, before anything has to give way. */
    boolean hasAmpleRoom(long length) {
        long needed = Math.max(length, (long) MIN_AMPLE_SEGMENTS * journal.segmentLength());
        return !journal.isFull() && room() >= needed && !awaitsRemovals();
    }

    private long room() {
        return journal.roomUntilFull() - (long) JournalRetention.WORKING_SEGMENTS * journal.segmentLength();
    }

    private double remainingShare(long position) {
        return (double) (end - position) / (end - start);
    }

    /**
     * Starts or ends a pass, and returns whether one is to compact the oldest segment.
     *
     * @param keptLength the size of all that compaction keeps, besides queued messages
     * @param pinnedLength the size of the end of the log that cannot be compacted for now
     * @param isAmple whether the room is so ample that an early pass can wait
     */
    boolean needsOldest(long keptLength, long pinnedLength, boolean isAmple) {
        long estimate = journal.logLength() - journal.liveLength() - keptLength;
        if (journal.oldestPosition() >= errorEnd) {
            error = -Math.min(journal.liveLength(), OVERESTIMATE_PER_ENTRY * journal.totalReferenceCount());
        } else if (end == NONE && isUndisturbed) {
            // The only garbage is the last pass's own records, and another pass would leave as many.
            error = estimate;
        }
        error = Math.min(error, estimate);
        long garbage = estimate - error;
        int segmentLength = journal.segmentLength();
        long minimum = segmentLength / MIN_GARBAGE_DIVISOR;
        long worthwhile = Math.min(segmentLength / MAX_GARBAGE_DIVISOR, reserve.roomForRequests() / 2);
        boolean isFull = journal.isFull();
        long abandoned = isFull ? 0 : retention.abandonedLength();
        isReachingHistory = isWorthCopyingFor(abandoned) && retention.isShortened();
        if (end != NONE && isEarly && (isFull || isAmple || garbage < room() / 2)) {
            end = NONE;
            // The pass has left garbage behind, which must not be taken for an error of the estimate.
            isUndisturbed = false;
        }
        if (garbage < minimum) {
            end = NONE;
        } else if (end == NONE
                && (isFull
                        ? garbage >= worthwhile
                        : !isAmple && isWorthStartingEarly(garbage - abandoned - pinnedLength))) {
            isEarly = !isFull;
            start = journal.oldestPosition();
            end = journal.appendPosition();
            pacedLength = isFull ? reserve.pacedLength() : (long) (PACED_SHARE * Math.max(0, room()));
            unfoundLength = estimate - abandoned;
            isUndisturbed = true;
        }
        boolean isSureToFit = journal.oldestLiveLength() <= journal.oldestEndPosition() - journal.oldestPosition();
        // Tolerate copies that outgrow their originals up to a limit, or once clients have used up their share of the
        // reserve: waiting would only let them use the rest of it.
        boolean mayLose = lostLength <= segmentLength / LOSS_DIVISOR || reserve.roomForRequests() < 0;
        return isReachingHistory || end != NONE && (isSureToFit || mayLose || !isFull);
    }

    private boolean isWorthStartingEarly(long garbage) {
        return garbage >= room()
                && isWorthCopyingFor(garbage)
                // With less garbage, the oldest retained messages give way instead of being copied.
                && garbage >= (retention.length() + retention.abandonedLength()) / 2;
    }

    private boolean isWorthCopyingFor(long gain) {
        return gain >= journal.segmentLength() && gain >= (journal.logLength() - gain) / MAX_EARLY_COPY_FACTOR;
    }

    /**
     * The part of the reserve that clients may use only once the pass is beyond a position. Half is left for the next
     * pass, since this one does not free what they write.
     */
    long withheldLength(long position) {
        return isEarly || end <= position ? 0 : (long) (pacedLength * (1 + remainingShare(position)) / 2);
    }

    /** Notes that something other than compaction has written a record or released a message. */
    void onOtherChange() {
        isUndisturbed = false;
    }

    /**
     * Called after each drop.
     *
     * @param freedLength the size of the segment, less the log's growth by its copies
     * @param inflation the size of the copied records, less that of the segment
     */
    void onDropped(long freedLength, long inflation) {
        lostLength = journal.isFull() ? Math.max(0, lostLength + inflation) : 0;
        unfoundLength -= freedLength;
        if (end != NONE && journal.oldestPosition() >= end) {
            end = NONE;
            error = unfoundLength;
            errorEnd = journal.appendPosition();
        }
    }
}
