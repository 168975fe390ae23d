package io.epona.broker.recovery.compaction;

import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.SegmentMessageNumberRanges;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.logging.AsyncLogger;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Determines what compaction must keep for replay and history although it is not live: the part of the log that readers
 * need, and the retained messages. Those are {@linkplain HistoryArchiver archived}. Event loop only.
 */
public final class JournalRetention {
    private static final AsyncLogger LOGGER = AsyncLogger.of(JournalRetention.class);

    /** Copying live messages takes room for the segment that is copied, and for a dropped one that awaits removal. */
    static final int WORKING_SEGMENTS = 2;

    /**
     * With space for fewer segments besides the reserve, the disk would soon be full and new messages would be
     * rejected.
     */
    private static final int FREE_SEGMENTS = 3;

    /** Roughly how long it takes until the space of a dropped segment is free. */
    private static final long ROOM_CHECK_MS = 100;

    private final Journal journal;
    private final LongSupplier pinned;
    private final SiteStore site;
    private final LargeTransactionStore large;
    private final MessageHistoryMetadata history;
    private final HistoryArchiver archiver;
    private final EpochClock clock;

    private long roomCheckedMs;
    private long checkedLogLength;
    private boolean isCutShort;
    private boolean isWarned;
    /** Retention was abandoned before this position because the disk was filling up. */
    private long abandonedEnd;

    /** @param pinned the oldest position that a reader has pinned, or {@link Long#MAX_VALUE} */
    public JournalRetention(
            Journal journal,
            LongSupplier pinned,
            SiteStore site,
            LargeTransactionStore large,
            MessageHistoryMetadata history,
            HistoryArchiver archiver,
            EpochClock clock) {
        this.journal = journal;
        this.pinned = pinned;
        this.site = site;
        this.large = large;
        this.history = history;
        this.archiver = archiver;
        this.clock = clock;
    }

    /** The first position that must stay in the log, or the append position if none must. */
    long start() {
        return Math.min(startOfHistory(), site.pinnedPosition());
    }

    private long startOfHistory() {
        long pin = pinned.getAsLong();
        boolean isInUse = archiver.isInUse();
        if (!isInUse && pin == Long.MAX_VALUE) {
            isCutShort = false;
            return journal.appendPosition();
        }
        long wanted = pin;
        if (wanted >= journal.oldestEndPosition() && beginsNeededTransaction(wanted)) {
            wanted = journal.oldestPosition();
        }
        if (isInUse) {
            wanted = Math.min(wanted, archiver.countedPosition());
            isWarned &= isCutShort || journal.oldestPosition() <= abandonedEnd;
            checkDiskSpace(Math.max(journal.oldestPosition(), abandonedEnd));
        } else {
            checkDiskSpace(Math.max(wanted, abandonedEnd));
        }
        // Once there is space again, pins also protect abandoned segments that still exist.
        return isCutShort ? Math.max(wanted, abandonedEnd) : wanted;
    }

    /** Whether the log is kept for anything that is reading it. */
    boolean hasReaders() {
        return pinned.getAsLong() != Long.MAX_VALUE && !isOldestAbandoned();
    }

    /** Whether the disk is filling up, and compaction cannot make room without dropping history early. */
    boolean isShortened() {
        return isOldestAbandoned() && archiver.isHistoryInTheWay();
    }

    /** Whether the oldest segment must go although it is retained, because the disk is filling up. */
    private boolean isOldestAbandoned() {
        return isCutShort && journal.oldestEndPosition() <= abandonedEnd;
    }

    /** The size of the retained messages that compaction would have to copy. */
    long length() {
        return isOldestAbandoned() ? 0 : archiver.retainedLength();
    }

    /** The size of the retained messages while they are giving way. They then count as garbage. */
    long abandonedLength() {
        return isOldestAbandoned() ? archiver.retainedLength() : 0;
    }

    /** Whether the oldest segment has some of them. */
    boolean isInOldest() {
        return !isOldestAbandoned() && archiver.isOldestRetained();
    }

    /** See {@link HistoryArchiver#archiveOldest}. */
    boolean archiveOldest(long appendLimit, long copiedLength, Runnable onCold) {
        return archiver.archiveOldest(appendLimit, copiedLength, isOldestAbandoned(), onCold);
    }

    /**
     * Whether a large transaction began in the oldest segment and is still open or was committed at or after a
     * position.
     */
    private boolean beginsNeededTransaction(long position) {
        if (!large.isAnyOpen() && !history.hasCommits()) {
            return false;
        }
        SegmentMessageNumberRanges segments = history.segments();
        long after = segments.dropped();
        long last = segments.before(journal.oldestEndPosition());
        return large.isAnyOpen(after, last)
                || position != Long.MAX_VALUE && history.isAnyCommittedAfter(after, last, segments.before(position));
    }

    /** Stops retaining the segment at a position if the disk is filling up, unless it is the newest. */
    private void checkDiskSpace(long position) {
        long nowMs = clock.time();
        // If the abandoned segment was mostly live, its drop frees no space to wait for.
        boolean hasGainedNothing = isCutShort
                && journal.oldestPosition() >= abandonedEnd
                && journal.logLength() > checkedLogLength - journal.segmentLength() / 2
                && journal.isOldestRetained();
        if (Math.abs(nowMs - roomCheckedMs) < ROOM_CHECK_MS && !hasGainedNothing
                || position >= journal.appendPosition()) {
            return;
        }
        roomCheckedMs = nowMs;
        checkedLogLength = journal.logLength();
        JournalSegment segment = journal.segment(Math.max(position, journal.oldestPosition()));
        long segmentEnd = segment.basePosition() + segment.length();
        if (segmentEnd >= journal.appendPosition() && !isCutShort) {
            return;
        }
        long workingLength = Math.min(journal.liveLength(), (long) WORKING_SEGMENTS * journal.segmentLength());
        boolean isFilling = !journal.hasRoomFor((long) FREE_SEGMENTS * journal.segmentLength() + workingLength);
        if (isFilling && !isWarned) {
            isWarned = true;
            LOGGER.warn("disk is filling up, so message retention is shortened: {}", describe());
        }
        isCutShort = isFilling;
        if (isFilling && segmentEnd < journal.appendPosition()) {
            abandonedEnd = segmentEnd;
        }
    }

    private String describe() {
        return journal.describeSpace() + " retainedLength=" + journal.logLength();
    }
}
