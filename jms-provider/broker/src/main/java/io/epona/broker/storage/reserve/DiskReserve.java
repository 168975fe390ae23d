package io.epona.broker.storage.reserve;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides whether the disk has room for a write. A writer tells {@link #admit} what it wants to store, and this class
 * adds the overhead of the records and the ends of segments that they leave unused. Event loop only.
 *
 * <p>Only compaction frees space, and it needs room to copy one segment. So each {@link DiskUse} leaves a headroom
 * above that. New messages never use the reserve. All other writes, such as acknowledgements and expiry, are bounded by
 * {@linkplain ReservePause backpressure} while the reserve {@linkplain #isExhausted is exhausted}. The garbage may lie
 * at the far end of a long log, so the headroom is released in step with the pass that gets there.
 */
public final class DiskReserve {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DiskReserve.class);

    /** Delivery counts may take this fraction of a segment each time that the disk is full. */
    private static final int DELIVERY_COUNTS_DIVISOR = 4;

    /** At most what a record adds to its content: the journal's header, the effect's header, and padding. */
    private static final int RECORD_OVERHEAD = JournalRecordFormat.HEADER_LENGTH + 2 * Long.BYTES;

    /** Like {@link #RECORD_OVERHEAD}, with the fields that accompany a message. */
    private static final int MESSAGE_OVERHEAD = 128;

    /** A prepared branch needs room for itself, two copies by compaction, and its commit. */
    private static final int PREPARE_FACTOR = 4;

    /** A copy leaves this much for the records that drop its segment. */
    private static final int COPY_MARGIN = 896;

    /** Compaction starts on a segment only if this fraction of one will be left, to delete a queue if need be. */
    private static final int MARGIN_DIVISOR = 64;

    /** Requests leave this fraction of a segment free while dropped segments await their removal. */
    private static final int MIN_FREE_DIVISOR = 4;

    // The headroom that each kind of write must leave, in segments. A disk becomes full with about three.
    private static final double UNPACED_REQUESTS_HEADROOM = 2.5;
    private static final double DEFINITIONS_HEADROOM = 1.75;
    private static final double DELIVERY_COUNTS_HEADROOM = 1.625;

    /** One request may overshoot this. */
    private static final double REQUESTS_HEADROOM = 1.5;

    private static final double PREPARED_SENDS_HEADROOM = 1.125;

    /** For the regular turns of paused clients. */
    private static final double TURNS_HEADROOM = 1.0625;

    private final Set<ReservePause> paused = new LinkedHashSet<>();
    private Journal journal;
    private long deliveryCountsLength;
    private boolean hasOmittedDeliveryCounts;
    private boolean isWarned;

    /** How much of the oldest segment compaction has copied, and will get back when it drops it. */
    private long copiedLength;
    /** The headroom above {@link #REQUESTS_HEADROOM} that is withheld for the rest of a pass. */
    private long withheldLength;

    /** Whether compaction waits for a read, and whether clients have meanwhile outpaced an early pass. */
    private boolean isCompactionReading;

    private boolean isPassBehind;

    /** Stays true for a checkpoint's writer and for offline tools, which have no requests and no reserve to protect. */
    private boolean areMessagesAdmitted = true;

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
        return journal.capacity() - journal.logLength() - setAsideLength() + copiedLength;
    }

    private long setAsideLength() {
        return journal.reserveLength() - sparesLength();
    }

    private long sparesLength() {
        return (long) DiskFullSegmentReserve.COUNT * journal.segmentLength();
    }

    private long roomAbove(double segments) {
        return headroom() - (long) (segments * journal.segmentLength());
    }

    /** Like {@link #admit(DiskUse, int, long, long)}, for records that name at most one queue each. */
    public boolean admit(DiskUse use, int records, long bytes) {
        return admit(use, records, bytes, 0);
    }

    /**
     * Whether these records may be written now. The answer holds until the end of the current request or task.
     *
     * @param records how many there are; each message counts as one, even if it will share a record
     * @param bytes the total size of their content, such as messages, without any overhead
     * @param queueEntries the number of queues that receive each message, summed over the messages
     */
    public boolean admit(DiskUse use, int records, long bytes, long queueEntries) {
        if (records == 0 && bytes == 0) {
            return true;
        }
        long length = lengthOf(use, records, bytes, queueEntries);
        boolean isAdmitted = switch (use) {
            case MESSAGES -> !journal.isFull() && fitsOutsideReserve(records, length);
            case BODY -> !journal.isFull() && journal.hasRoomFor(length);
            case ACCEPTED_SENDS -> fitsOutsideReserve(records, length);
            case PREPARE -> !journal.isFull() && fitsOutsideReserve(PREPARE_FACTOR * records, PREPARE_FACTOR * length);
            case PREPARED_SENDS -> fitsOutsideReserve(records, length) || fitsAsPrepared(records, length);
            case DEFINITIONS -> !journal.isFull() || length <= roomAbove(DEFINITIONS_HEADROOM);
            case DELIVERY_COUNTS -> tryChargeDeliveryCounts(length);
            case SEGMENT_COPY -> !journal.isFull() || fitsAsSegmentCopy(records, bytes);
            case COPY, SITE_STATE -> fitsAsCopy(length);
        };
        areMessagesAdmitted |= isAdmitted && use.hasMessages();
        return isAdmitted;
    }

    /** Like a {@link DiskUse#COPY} for each of several records in a row, which were measured with their overhead. */
    public boolean admit(long[] recordLengths) {
        boolean isAdmitted =
                fitsAsCopy(Arrays.stream(recordLengths).max().orElse(0)) && (!journal.isFull() || fits(recordLengths));
        areMessagesAdmitted |= isAdmitted;
        return isAdmitted;
    }

    /** Whether the current request or task has been admitted to write messages. Only for assertions. */
    public boolean areMessagesAdmitted() {
        return areMessagesAdmitted;
    }

    /** Called between requests and tasks, so that one's admission does not hide another's omission. */
    public void expireAdmission() {
        areMessagesAdmitted = false;
    }

    private static long lengthOf(DiskUse use, int records, long bytes, long queueEntries) {
        long overhead = use.hasMessages() ? MESSAGE_OVERHEAD : RECORD_OVERHEAD;
        return bytes + records * overhead + queueEntries * Integer.BYTES;
    }

    private boolean fitsOutsideReserve(int records, long length) {
        if (length + COPY_MARGIN <= journal.segmentLength() && !journal.isFull()) {
            // A disk that is not full has a whole segment left, so an unused end does not matter.
            return journal.hasRoomFor(length);
        } else if (journal.capacity() == Long.MAX_VALUE) {
            // The journal has no files.
            return true;
        }
        // A record above the segment size also enlarges the reserve, so that compaction can copy it.
        boolean isOversized = records == 1 && length > journal.segmentLength();
        return journal.hasRoomFor(isOversized ? 2 * length + journal.segmentLength() : growth(records, length));
    }

    /**
     * At most how far records of this total size advance the log. A record that does not fit into the rest of a segment
     * leaves that rest unused, which is less than its own size.
     */
    private long growth(int records, long length) {
        long rest = restOfSegment();
        if (length + COPY_MARGIN <= rest) {
            return length;
        }
        return length + (records == 1 || length + COPY_MARGIN <= journal.segmentLength() ? rest : length);
    }

    private long restOfSegment() {
        JournalSegment newest = journal.segment(journal.appendPosition());
        return newest.basePosition() + newest.length() - journal.appendPosition();
    }

    private boolean tryChargeDeliveryCounts(long length) {
        if (!journal.isFull()) {
            deliveryCountsLength = 0;
            isWarned = false;
            return true;
        }
        boolean isAdmitted = deliveryCountsLength + length <= journal.segmentLength() / DELIVERY_COUNTS_DIVISOR
                && length <= roomAbove(DELIVERY_COUNTS_HEADROOM);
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

    /** By how much the sends of a prepared branch must enlarge the reserve, so that their commit is always admitted. */
    public static long lengthToCommit(int records, long bytes, long queueEntries) {
        return 2 * lengthOf(DiskUse.PREPARED_SENDS, records, bytes, queueEntries);
    }

    /** A commit takes the branch's own {@linkplain #lengthToCommit part of the reserve}. */
    private boolean fitsAsPrepared(int records, long length) {
        long ownLength = Math.min(setAsideLength(), 2 * length);
        long growth = growth(records, length);
        return growth <= roomAbove(PREPARED_SENDS_HEADROOM) + ownLength
                && growth + COPY_MARGIN <= journal.freeLength()
                && fitsAsCopy(length);
    }

    private boolean fitsAsCopy(long length) {
        if (length + COPY_MARGIN <= journal.segmentLength()) {
            return !journal.isFull() || fits(length);
        }
        // The record needs a segment larger than the spares, so it takes free disk space, as do the new spares that are
        // created while it is written.
        long unwritten = journal.appendPosition() - journal.durablePosition();
        return fits(length + sparesLength()) && length + unwritten <= journal.usableSpace();
    }

    /** Whether records of exactly these sizes fit into the free space, with the segment ends that they leave unused. */
    private boolean fits(long... lengths) {
        long rest = restOfSegment();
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
    private boolean fitsAsSegmentCopy(int records, long length) {
        // If dropped segments await their removal, it is better to wait for them: after a crash they are back.
        // That holds for an empty segment too, since its drop takes records.
        boolean isRemovalDue = journal.capacity() - journal.logLength() > journal.freeLength();
        long margin = isRemovalDue
                ? journal.segmentLength() / MIN_FREE_DIVISOR
                : Math.min(length, journal.segmentLength() / MARGIN_DIVISOR);
        long rest = restOfSegment();
        // The estimate for a segment that is all live is its size, but its records fit into an empty one as before.
        boolean fitsAsBefore = length == journal.segmentLength() && rest + length <= journal.freeLength();
        if (length > 0 && length + COPY_MARGIN > rest && !fitsAsBefore) {
            // The record that starts the next segment is taken to be of average size.
            margin = Math.max(margin, Math.min(rest, length / records + COPY_MARGIN) + COPY_MARGIN);
        }
        return length + margin < journal.freeLength();
    }

    /** Whether only the reserve is left, so that optional work should wait. This admits no write. */
    public boolean isDiskFull() {
        return journal.isFull();
    }

    /** How much clients may still write, without the share that is withheld. */
    public long roomForRequests() {
        return roomAbove(REQUESTS_HEADROOM);
    }

    /** The part of {@link #roomForRequests} that a pass which starts now should release gradually. */
    public long pacedLength() {
        return Math.max(0, roomAbove(REQUESTS_HEADROOM) - Math.max(0, roomAbove(UNPACED_REQUESTS_HEADROOM)));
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
                        && (roomAbove(REQUESTS_HEADROOM) < withheldLength
                                || journal.freeLength() < journal.segmentLength() / MIN_FREE_DIVISOR);
    }

    /** Whether compaction can still free what paused clients write in their turns, or the spares are hardly used. */
    boolean hasRoomForTurns() {
        return roomAbove(TURNS_HEADROOM) >= 0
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
    public String describeFullDisk() {
        return "disk is full, consume or free space: " + journal.describeSpace();
    }

    /** The rejection of a request whose write was not admitted. */
    public RequestRejectedException rejection() {
        return new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, describeFullDisk());
    }
}
