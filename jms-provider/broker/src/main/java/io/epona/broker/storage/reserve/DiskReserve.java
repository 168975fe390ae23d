package io.epona.broker.storage.reserve;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which writes may use the journal's reserve on a full disk. Event loop only.
 *
 * <p>Only compaction frees space, and it needs room to copy one segment. So each {@link Use} must leave a headroom
 * above that. New messages never use the reserve. All other writes, such as acknowledgements and expiry, are bounded by
 * {@linkplain ReservePause backpressure} while the reserve {@linkplain #isExhausted is exhausted}. The garbage may lie
 * at the far end of a long log, so the headroom is released in step with the pass that gets there.
 */
public final class DiskReserve {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DiskReserve.class);

    /** Delivery counts may take this fraction of a segment each time that the disk is full. */
    private static final int DELIVERY_COUNTS_DIVISOR = 4;

    /** A copy leaves this much for its own header, and the records that drop its segment. */
    private static final int COPY_MARGIN = 1024;

    /** Compaction starts on a segment only if this fraction of one will be left, to delete a queue if need be. */
    private static final int MARGIN_DIVISOR = 64;

    /** Requests leave this fraction of a segment free while dropped segments await their removal. */
    private static final int MIN_FREE_DIVISOR = 4;

    /** The kinds of writes, with the headroom that each must leave. A disk becomes full with about three segments. */
    private enum Use {
        /** Requests above this headroom are not paced. */
        UNPACED_REQUESTS(2.5),
        /** New destinations, subscriptions, schedules and a move's duplicate ids, which compaction cannot free. */
        DEFINITIONS(1.75),
        DELIVERY_COUNTS(1.625),
        /** One request may overshoot this. */
        REQUESTS(1.5),
        /** The sends of a prepared branch are written again at its commit, which should not fail. */
        PREPARED_SENDS(1.125),
        /** The regular turns of paused clients. */
        TURNS(1.0625);

        private final double segments;

        Use(double segments) {
            this.segments = segments;
        }
    }

    private final Set<ReservePause> paused = new LinkedHashSet<>();
    private Journal journal;
    private long deliveryCountsLength;
    private boolean hasOmittedDeliveryCounts;
    private boolean isWarned;

    /** How much of the oldest segment compaction has copied, and will get back when it drops it. */
    private long copiedLength;
    /** The headroom above that of {@link Use#REQUESTS} that is withheld for the rest of a pass. */
    private long withheldLength;

    /** Whether compaction waits for a read, and whether clients have meanwhile outpaced an early pass. */
    private boolean isCompactionReading;

    private boolean isPassBehind;

    private long seenProgress;
    private long progressNs;

    /** Called once, after recovery. */
    public void open(Journal openedJournal) {
        journal = openedJournal;
    }

    /**
     * The bytes that could be appended once compaction has dropped the segment that it is copying, minus the part of
     * the reserve that exceeds two segments.
     */
    private long headroom() {
        long setAside = journal.reserveLength() - sparesLength();
        return journal.capacity() - journal.logLength() - setAside + copiedLength;
    }

    private long sparesLength() {
        return (long) DiskFullSegmentReserve.COUNT * journal.segmentLength();
    }

    private long roomFor(Use use) {
        return headroom() - (long) (use.segments * journal.segmentLength());
    }

    /** Rejects a new destination, subscription or schedule if the reserve is low. */
    public void admitDefinition() throws RequestRejectedException {
        if (journal.isFull() && roomFor(Use.DEFINITIONS) < 0) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, describeFullDisk(journal));
        }
    }

    /**
     * Whether so many bytes of duplicate ids can be written, without which a move cannot release the messages that may
     * fill the disk.
     */
    public boolean hasRoomForDuplicateIds(long length) {
        return !journal.isFull() || length == 0 || length <= roomFor(Use.DEFINITIONS);
    }

    /**
     * Whether this many bytes may be spent on delivery counts and redelivery delays. If not, they stay in memory only,
     * so that a consumer that keeps rolling back costs no space.
     */
    public boolean admitDeliveryCounts(long length) {
        if (!journal.isFull()) {
            deliveryCountsLength = 0;
            isWarned = false;
            return true;
        }
        boolean isAdmitted = deliveryCountsLength + length <= journal.segmentLength() / DELIVERY_COUNTS_DIVISOR
                && length <= roomFor(Use.DELIVERY_COUNTS);
        if (isAdmitted) {
            deliveryCountsLength += length;
        } else if (!isWarned) {
            isWarned = true;
            hasOmittedDeliveryCounts = true;
            LOGGER.warn("disk is full, so delivery counts may not survive a restart: {}", journal.describeSpace());
        }
        return isAdmitted;
    }

    /** Whether a restart may lower delivery counts. */
    public boolean hasOmittedDeliveryCounts() {
        return hasOmittedDeliveryCounts;
    }

    /** Whether a prepared branch with sends of this size can be completed now. */
    public boolean hasRoomForPreparedSends(long length) {
        return journal.hasRoomFor(length) || length <= roomFor(Use.PREPARED_SENDS) && hasRoomToCopy(length);
    }

    /** Whether compaction can write a record of this size. */
    public boolean hasRoomToCopy(long length) {
        if (length + COPY_MARGIN <= journal.segmentLength()) {
            return !journal.isFull() || fits(length);
        }
        // The record needs a segment larger than the spares, so it takes free disk space, as do the new spares that are
        // created while it is written.
        long unwritten = journal.appendPosition() - journal.durablePosition();
        return fits(length + sparesLength()) && length + unwritten <= journal.usableSpace();
    }

    /** Whether compaction can write records of these sizes in a row. */
    public boolean hasRoomToCopy(long[] lengths) {
        return hasRoomToCopy(Arrays.stream(lengths).max().orElse(0)) && (!journal.isFull() || fits(lengths));
    }

    /** A record that does not fit into the rest of a segment wastes that rest. */
    private boolean fits(long... lengths) {
        JournalSegment newest = journal.segment(journal.appendPosition());
        long rest = newest.basePosition() + newest.length() - journal.appendPosition();
        long needed = COPY_MARGIN;
        for (long length : lengths) {
            if (length + COPY_MARGIN > rest) {
                needed += rest;
                rest = Math.max(length, journal.segmentLength());
            }
            needed += length;
            rest -= length;
        }
        return needed <= journal.freeLength();
    }

    /**
     * Whether compaction can start on a segment with so much to copy. A copy that stops halfway would only take space.
     */
    public boolean hasRoomToCompact(long length) {
        // If dropped segments await their removal, it is better to wait for them: after a crash they are back.
        // That holds for an empty segment too, since its drop takes records.
        boolean isRemovalDue = journal.capacity() - journal.logLength() > journal.freeLength();
        long margin = isRemovalDue
                ? journal.segmentLength() / MIN_FREE_DIVISOR
                : Math.min(length, journal.segmentLength() / MARGIN_DIVISOR);
        return !journal.isFull() || length + margin < journal.freeLength();
    }

    /** Whether the disk is full. */
    public boolean isInUse() {
        return journal.isFull();
    }

    /** How much clients may still write, without the share that is withheld. */
    public long roomForRequests() {
        return roomFor(Use.REQUESTS);
    }

    /** The part of {@link #roomForRequests} that a pass which starts now should release gradually. */
    public long pacedLength() {
        return Math.max(0, roomFor(Use.REQUESTS) - Math.max(0, roomFor(Use.UNPACED_REQUESTS)));
    }

    /**
     * Reports the progress of compaction.
     *
     * @param copied how much of the oldest segment it has copied
     * @param withheld the part of {@link #pacedLength} that belongs to the rest of its pass
     */
    public void onCompactionStep(long copied, long withheld) {
        copiedLength = copied;
        withheldLength = withheld;
    }

    /**
     * Reports whether compaction waits for a read. That is no standstill, so paused sources get no turns for it.
     *
     * @param isBehind whether an early pass is behind. Sources then pause during its reads, or they would fill the disk
     */
    public void onCompactionRead(boolean isReading, boolean isBehind) {
        isCompactionReading = isReading;
        isPassBehind = isReading && isBehind;
    }

    /**
     * Whether a source that has written must {@linkplain ReservePause pause}. The headroom includes segments that are
     * not removed yet, so what is really free counts too.
     */
    public boolean isExhausted() {
        return isPassBehind
                || journal.isFull()
                        && (roomFor(Use.REQUESTS) < withheldLength
                                || journal.freeLength() < journal.segmentLength() / MIN_FREE_DIVISOR);
    }

    /** Whether compaction can still free what paused clients write in their turns, or the spares are hardly used. */
    boolean hasRoomForTurns() {
        return roomFor(Use.TURNS) >= 0
                || journal.freeLength() >= sparesLength() - journal.segmentLength() / MIN_FREE_DIVISOR;
    }

    Journal journal() {
        return journal;
    }

    void add(ReservePause pause) {
        paused.add(pause);
    }

    void remove(ReservePause pause) {
        paused.remove(pause);
    }

    public boolean hasPaused() {
        return !paused.isEmpty();
    }

    /**
     * Resumes the paused sources whose turn it is. Called in each duty cycle, after compaction, and repeatedly while
     * there are any.
     */
    public void resume(long nowNs) {
        long progress = journal.oldestPosition() + copiedLength;
        if (paused.isEmpty() || isCompactionReading || progress != seenProgress) {
            seenProgress = progress;
            progressNs = nowNs;
        }
        if (!paused.isEmpty()) {
            boolean isExhausted = isExhausted();
            List<ReservePause> due = paused.stream()
                    .filter(pause -> !isExhausted || pause.isTurnDue(nowNs, progressNs))
                    .toList();
            due.forEach(paused::remove);
            due.forEach(ReservePause::resume);
        }
    }

    /** The reason to give for a rejection. */
    public static String describeFullDisk(Journal journal) {
        return "disk is full, consume or free space: " + journal.describeSpace();
    }
}
