package io.epona.broker.recovery.compaction;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.settings.Retention;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.SegmentMessageNumberRanges;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.logging.AsyncLogger;
import java.util.List;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Determines what compaction must keep for replay and history although it is not live: the part of the log that readers
 * need, and the retained messages. Those are {@linkplain HistoryArchiver archived} or, in a cluster that cannot do that
 * yet, kept in whole segments. Event loop only.
 */
public final class JournalRetention {
    private static final AsyncLogger LOGGER = AsyncLogger.of(JournalRetention.class);
    private static final long UNKNOWN = -1;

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
    private final DestinationPolicyResolver policies;
    private final EpochClock clock;
    private List<Retention> retentions;
    /** The bounds of the oldest retained segment. */
    private long start;

    private long end;
    /** When the following segment was created, {@link #UNKNOWN} if there is none. */
    private long endedMs;

    private long roomCheckedMs;
    private long checkedLogLength;
    private boolean isCutShort;
    private boolean isWarned;
    /** Retention was abandoned before this position because the disk was filling up. */
    private long abandonedEnd;

    private LongSupplier pinned = () -> Long.MAX_VALUE;
    private SiteStore site;
    private LargeTransactionStore large;
    private MessageHistoryMetadata history;
    private HistoryArchiver archiver;

    public JournalRetention(Journal journal, DestinationPolicyResolver policies, EpochClock clock) {
        this.journal = journal;
        this.policies = policies;
        this.clock = clock;
    }

    /** Also retains what readers have pinned, and the large transactions that were committed in the retained part. */
    public void keepFor(
            LongSupplier oldestPin,
            SiteStore siteStore,
            LargeTransactionStore largeStore,
            MessageHistoryMetadata metadata,
            HistoryArchiver historyArchiver) {
        archiver = historyArchiver;
        pinned = oldestPin;
        site = siteStore;
        large = largeStore;
        history = metadata;
    }

    /** The first position that must stay in the log, or the append position if none must. */
    long start() {
        return Math.min(startOfHistory(), site == null ? Long.MAX_VALUE : site.pinnedPosition());
    }

    private long startOfHistory() {
        long pin = pinned.getAsLong();
        boolean isInUse =
                isArchiving() ? archiver.isInUse() : !policies.retentions().isEmpty();
        if (!isInUse && pin == Long.MAX_VALUE) {
            isCutShort = false;
            return journal.appendPosition();
        }
        long wanted = isArchiving() ? pin : Math.min(startOfKept(), pin);
        if (large != null && wanted >= journal.oldestEndPosition() && beginsNeededTransaction(wanted)) {
            wanted = journal.oldestPosition();
        }
        if (isArchiving() && isInUse) {
            wanted = Math.min(wanted, archiver.countedPosition());
            isWarned &= isCutShort || journal.oldestPosition() <= abandonedEnd;
            checkDiskSpace(Math.max(journal.oldestPosition(), abandonedEnd));
        } else {
            checkDiskSpace(Math.max(wanted, abandonedEnd));
        }
        // Once there is space again, pins also protect abandoned segments that still exist.
        return Math.max(wanted, isCutShort ? abandonedEnd : Math.min(abandonedEnd, isArchiving() ? wanted : pin));
    }

    /** Whether the log is kept for anything that is reading it. */
    boolean hasReaders() {
        return pinned.getAsLong() != Long.MAX_VALUE && !isOldestAbandoned();
    }

    /** Whether the disk is filling up, and compaction cannot make room without dropping history early. */
    boolean isShortened() {
        return isArchiving() && isOldestAbandoned() && archiver.isHistoryInTheWay();
    }

    private boolean isArchiving() {
        return archiver != null && archiver.isEnabled();
    }

    /** Whether the oldest segment must go although it is retained, because the disk is filling up. */
    private boolean isOldestAbandoned() {
        return isCutShort && journal.oldestEndPosition() <= abandonedEnd;
    }

    /** The size of the retained messages that compaction would have to copy. */
    long length() {
        return isArchiving() && !isOldestAbandoned() ? archiver.retainedLength() : 0;
    }

    /** The size of the retained messages while they are giving way. They then count as garbage. */
    long abandonedLength() {
        return isArchiving() && isOldestAbandoned() ? archiver.retainedLength() : 0;
    }

    /** Whether the oldest segment has some of them. */
    boolean isInOldest() {
        return isArchiving() && !isOldestAbandoned() && archiver.isOldestRetained();
    }

    /** See {@link HistoryArchiver#archiveOldest}. */
    boolean archiveOldest(long appendLimit, long copiedLength, Runnable onCold) {
        return !isArchiving() || archiver.archiveOldest(appendLimit, copiedLength, isOldestAbandoned(), onCold);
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

    private long startOfKept() {
        List<Retention> wanted = policies.retentions();
        if (wanted.isEmpty()) {
            return journal.appendPosition();
        }
        if (wanted != retentions || start < journal.oldestPosition()) {
            retentions = wanted;
            moveToSegment(journal.oldestPosition());
        }
        long nowMs = clock.time();
        while (hasEnded() && !isKept(nowMs)) {
            moveToSegment(end);
            isWarned &= start < abandonedEnd;
        }
        return start;
    }

    private String describe() {
        return journal.describeSpace() + " retainedLength=" + journal.logLength();
    }

    private void moveToSegment(long position) {
        JournalSegment segment = journal.segment(position);
        start = segment.basePosition();
        end = start + segment.length();
        endedMs = UNKNOWN;
    }

    /** Whether a newer segment exists. */
    private boolean hasEnded() {
        if (endedMs == UNKNOWN && journal.appendPosition() > end) {
            endedMs = journal.segment(end).createdMs();
        }
        return endedMs != UNKNOWN;
    }

    private boolean isKept(long nowMs) {
        for (int i = 0; i < retentions.size(); i++) {
            if (retentions.get(i).keeps(nowMs - endedMs, journal.appendPosition() - end)) {
                return true;
            }
        }
        return false;
    }
}
