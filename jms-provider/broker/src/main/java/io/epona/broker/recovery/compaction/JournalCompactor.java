package io.epona.broker.recovery.compaction;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.delivery.StorageReleaser;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.recovery.compaction.SegmentCopier.Progress;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalEffectSink;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.job.JobRetry;
import io.epona.journal.timing.FlightRecorderDetector;
import io.epona.logging.AsyncLogger;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * Compacts the log. Drops the oldest segment when nothing in it is live or, if the log is large compared with its live
 * data or {@linkplain FullDiskPass the disk is filling up}, after copying the live data to the end. Works in short
 * steps between frames.
 *
 * <p>The remaining log must suffice to recover without a checkpoint. So besides copying the segment's messages,
 * compaction rewrites the other state recorded there: destinations, subscriptions, producer sequences, and the
 * connections that may hold unacknowledged messages. Retained messages count like live data, and are
 * {@linkplain HistoryArchiver archived}.
 */
public final class JournalCompactor {
    private static final AsyncLogger LOGGER = AsyncLogger.of(JournalCompactor.class);

    /** Sorting needs room for this fraction of the live data. Its garbage is mostly dropped without copies. */
    private static final int SORT_ROOM_DIVISOR = 4;

    /** State to rewrite counts as large if it exceeds this fraction of a segment. */
    private static final int LARGE_STATE_DIVISOR = 64;

    /** The extra segments allowed if that state is large, so that it is rewritten less often. */
    private static final int LARGE_STATE_EXTRA_SEGMENTS = 8;

    /** State beyond this fraction of a segment enlarges the reserve. */
    private static final int STATE_MARGIN_DIVISOR = 8;

    /** With less room, a segment that is finished early could fill the disk, which would stop the quarantine. */
    private static final int EARLY_ROLL_SEGMENTS = 4;

    /** Compaction copies at this multiple of the incoming rate, so that it catches up however much is live. */
    private static final int RATE_FACTOR = 2;

    /** The bounds of one step: the copies should not noticeably prolong the fsync that includes them. */
    private static final int MIN_STEP_LENGTH = 64 * 1024;

    private static final int MAX_STEP_LENGTH = 1024 * 1024;

    /** How many bytes of state other than messages one step rewrites. */
    private static final int REWRITE_LENGTH = 256 * 1024;

    /** Compaction pauses while more than this many bytes are not yet durable. */
    private static final int BACKLOG_LIMIT = 4 * MAX_STEP_LENGTH;

    /**
     * How many steps follow each turn of the clients while a pass is behind. That slows them down instead of rejecting
     * them.
     */
    private static final int CATCH_UP_STEPS = 16;

    private static final int CATCH_UP_BACKLOG_LIMIT = BACKLOG_LIMIT + CATCH_UP_STEPS * MAX_STEP_LENGTH;

    /** Every task of the event loop is followed by a duty cycle, which performs the next step. */
    static final Runnable WAKE_UP = () -> {};

    private static final long REPORT_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final Journal journal;
    private final StorageReleaser storage;
    private final MessageHistoryMetadata history;
    private final PendingCorruptionReports reports;
    private final SentMessageRouter router;
    private final DestinationRegistry destinations;
    private final List<JournaledState> recorded;
    private final JournalRetention retention;
    private final BrokerEventLoop loop;
    private final JobRetry retry;
    private final JournalEffectWriter effects;
    private final ExpectedJournalStart logStart;
    private final SiteStore site;
    private final XaBranchStore branches;
    private final DiskReserve reserve;
    private final FullDiskPass pass;
    private final LogLengthLimit lengthLimit;
    private final SegmentCopier copier;
    private final ExternalBodyStore bodies;
    private final ExternalBodyCompactor bodyCompactor;
    private final CompactedStateSizeTracker compactedSize = new CompactedStateSizeTracker();

    private JournalCompactionEvent event;
    private long segmentEnd;

    /** The bytes appended for this segment so far. */
    private long copiedLength;
    /** The part of that which is records, except for rewritten state, for which the reserve has room of its own. */
    private long copiedRecordsLength;

    /** The end of the last segment for which there was a warning. */
    private long warnedEnd;

    /** The end of the log when a segment was last dropped. */
    private long droppedPosition;

    private long reservedForState;
    private long seenAppended;
    private long seenLive;
    private long writtenAfterStep;
    private long liveAfterStep;
    /** Whether only damaged messages remain in the segment. */
    private boolean isAwaitingQuarantine;

    private long reportedNs;
    /** Whether the last step found no disk space for its copies. */
    private boolean isOutOfRoom;
    /** Whether the last step needs a record that is still being read. */
    private boolean isAwaitingRead;
    /** The bytes that this step may still append. */
    private long unspentLength;
    /** The steps since clients last had their turn, while a pass is behind. */
    private int catchUpStepCount;
    /** Whether only an early pass needs the oldest segment compacted. */
    private boolean isOnlyForEarlyPass;

    /**
     * Created after recovery.
     *
     * @param recorded all journaled state other than messages
     * @param retention the part of the log that is kept although it is not live
     */
    public JournalCompactor(
            Journal journal,
            BrokerState state,
            StorageReleaser storage,
            List<JournaledState> recorded,
            JournalRetention retention,
            long heapBudget,
            BrokerEventLoop loop,
            EpochClock clock) {
        this.loop = loop;
        this.retention = retention;
        this.journal = journal;
        this.storage = storage;
        this.history = state.history();
        this.reports = state.corruption();
        this.router = state.router();
        this.destinations = state.destinations();
        this.recorded = recorded;
        retry = journal.jobs().newRetry("compaction");
        effects = state.effects();
        logStart = state.logStart();
        site = state.site();
        branches = state.branches();
        reserve = effects.reserve();
        pass = new FullDiskPass(journal, reserve, retention);
        lengthLimit = new LogLengthLimit(journal);
        copier = new SegmentCopier(
                journal, state, clock, SortBuffer.capacityFor(heapBudget), this::hasRoomFor, (_, _) -> true);
        bodies = state.bodies();
        bodyCompactor = new ExternalBodyCompactor(journal, state, retention, clock);
        seenAppended = journal.appendPosition();
        seenLive = journal.liveLength();
    }

    /** Sets the multiple of its live data to which the log may grow while the disk has ample room. */
    public void setAmpleLengthFactor(int factor) {
        lengthLimit.setAmpleFactor(factor);
    }

    /**
     * Performs one step if there is work.
     *
     * @return whether another step should follow
     */
    public boolean step() {
        // After a forced promotion, the loss report recovers the state at the standby's mark from these files.
        journal.keepFilesFor(site.pinnedPosition());
        if (effects.writtenLength() != writtenAfterStep || journal.liveLength() != liveAfterStep) {
            pass.onOtherChange();
        }
        boolean isMoreDue;
        do {
            isMoreDue = compact();
        } while (isMoreDue && pass.isBehind() && ++catchUpStepCount < CATCH_UP_STEPS);
        if (isAwaitingRead) {
            journal.reads().park(WAKE_UP);
        } else {
            catchUpStepCount = 0;
        }
        reserve.onCompactionRead(isAwaitingRead, pass.isBehind());
        writtenAfterStep = effects.writtenLength();
        liveAfterStep = journal.liveLength();
        reserveRoomForState();
        long copied = !copier.isOpen() ? 0 : Math.min(copiedLength, segmentEnd - journal.oldestPosition());
        boolean isPaced = pass.pacesReserve() && !retry.isPaused() && (copier.isOpen() || isNeeded());
        reserve.onCompactionStep(copied, isPaced ? pass.withheldLength(journal.oldestPosition() + copied) : 0);
        return isMoreDue;
    }

    /**
     * State such as a duplicate window is rewritten whole when its oldest record is dropped, long before its other
     * records are. So the log needs room for one whole copy, and for the next while that one still exists. Small
     * amounts fit into the margin of the reserve. Prepared branches also need room for their commits.
     */
    public void reserveRoomForState() {
        long length = Math.max(0, 2 * recordedLength() - compactedSize.length())
                + branches.commitLength()
                - journal.segmentLength() / STATE_MARGIN_DIVISOR;
        if (Math.max(0, length) != reservedForState) {
            reservedForState = Math.max(0, length);
            journal.setAddedReserve(reservedForState);
        }
    }

    /** Whether compaction waits for disk space or a replica, of which nothing notifies it. */
    public boolean isWaiting() {
        return isOutOfRoom;
    }

    /** Whether more garbage is harmless: the disk has room for it, and nothing keeps compaction from freeing it. */
    boolean acceptsGarbage() {
        return !retry.isFailing()
                && !isAwaitingQuarantine
                && !retention.hasReaders()
                && pass.hasAmpleRoom(passLength() / SORT_ROOM_DIVISOR);
    }

    /** The bytes that a pass over the whole log copies. If it starts with less room, it has to pause clients. */
    private long passLength() {
        return journal.liveLength() + bodies.pinnedLength() + retention.length();
    }

    /** Whether the oldest segment was dropped before the broker stopped, but its file was not removed. */
    public boolean isOldestDropped() {
        return journal.oldestEndPosition() != journal.oldestPosition()
                && logStart.isDropped(journal.oldestEndPosition());
    }

    private boolean compact() {
        history.segments().markNewSegment(effects);
        isOutOfRoom = false;
        isAwaitingRead = false;
        long backlogLimit = pass.isBehind() ? CATCH_UP_BACKLOG_LIMIT : BACKLOG_LIMIT;
        if (retry.isPaused() || journal.appendPosition() - journal.durablePosition() > backlogLimit) {
            return false;
        }
        finishDamagedSegment();
        long limit = unspentLength > 0 ? unspentLength : stepLength();
        unspentLength = 0;
        // A reader may have pinned the segment since its compaction began.
        if (!copier.isOpen() ? !begin() : retention.start() < segmentEnd) {
            return false;
        } else if (defersCopies()) {
            isOutOfRoom = true;
            return false;
        }
        long before = journal.appendPosition();
        long writtenBefore = effects.writtenLength();
        boolean isDone = copyOldest(before + limit);
        copiedLength += journal.appendPosition() - before;
        journal.discountCopies(journal.appendPosition() - before);
        copiedRecordsLength += effects.writtenLength() - writtenBefore;
        if (event != null) {
            event.addCopied(journal.appendPosition() - before);
        }
        if (isDone) {
            drop();
        }
        unspentLength = isAwaitingRead ? before + limit - journal.appendPosition() : 0;
        seenAppended += journal.appendPosition() - before;
        return !retry.isPaused()
                && !isAwaitingQuarantine
                && !isOutOfRoom
                && !isAwaitingRead
                && (copier.isOpen() || isNeeded());
    }

    /**
     * Continues to copy what is needed of the oldest segment, and returns whether it may be dropped. After a failed
     * read, a later step continues with the same record.
     */
    private boolean copyOldest(long appendLimit) {
        long before = journal.appendPosition();
        try {
            return copyLiveMessages(appendLimit)
                    && bodyCompactor.step(appendLimit, this::hasRoomFor, () -> isAwaitingRead = true)
                    && (logStart.isDropped(segmentEnd)
                            || hasRoomFor(history.archive().maxTruncationLength()))
                    && fetchForDrop()
                    && retention.archiveOldest(
                            appendLimit, copiedLength + journal.appendPosition() - before, () -> isAwaitingRead = true)
                    && (logStart.isDropped(segmentEnd) || rewriteState());
        } catch (JournalFailedException e) {
            retry.pauseAfter(e, loop::schedule);
            return false;
        }
    }

    /** The newest segment cannot be dropped, and an idle broker would never fill it. */
    private void finishDamagedSegment() {
        if (reports.isDropDue(journal.oldestPosition())
                && journal.oldestEndPosition() == journal.oldestPosition()
                && journal.freeLength() - journal.reserveLength()
                        >= (long) EARLY_ROLL_SEGMENTS * journal.segmentLength()
                && hasRoomFor(0)) {
            journal.finishSegment();
            writeNumbers();
        }
    }

    private void writeNumbers() {
        effects.numbersGiven(router.numbers().last(), router.numbers().lastCoarse(), destinations.lastNumber());
    }

    /**
     * Whether copying waits for the removal of dropped segments, or for a lagging replica if the disk fills up. It does
     * not while a full disk pauses clients: they get occasional turns anyway, and would use up the reserve.
     */
    private boolean defersCopies() {
        boolean isWaiting = journal.isFull()
                ? journal.shouldDeferCopies() && !reserve.hasPaused()
                : isOnlyForEarlyPass && journal.shouldDeferCopies() || pass.awaitsRemovals();
        return isWaiting && mustCopyOldest();
    }

    private boolean mustCopyOldest() {
        return journal.isOldestRetained() || retention.isInOldest() || bodyCompactor.isOldestNeeded();
    }

    /** Whether the disk has space for a copy of this size. */
    private boolean hasRoomFor(long length) {
        isOutOfRoom = !reserve.admit(DiskUse.COPY, 1, length);
        if (isOutOfRoom && length > journal.segmentLength() && warnedEnd != segmentEnd) {
            warnedEnd = segmentEnd;
            LOGGER.warn(
                    "compaction has no room to copy the oldest message, consume it or free space: length={}", length);
        }
        return !isOutOfRoom;
    }

    /** A multiple of the bytes appended and freed since the last step. On a full disk, clients wait for the space. */
    private int stepLength() {
        long incoming = journal.appendPosition() - seenAppended;
        long freed = Math.max(0, seenLive + incoming - journal.liveLength());
        seenAppended = journal.appendPosition();
        seenLive = journal.liveLength();
        long wanted = journal.isFull() || pass.isBehind() ? MAX_STEP_LENGTH : RATE_FACTOR * (incoming + freed);
        return (int) Math.max(MIN_STEP_LENGTH, Math.min(MAX_STEP_LENGTH, wanted));
    }

    private boolean isNeeded() {
        boolean hasOldSegment = journal.oldestEndPosition() != journal.oldestPosition()
                && journal.oldestEndPosition() <= journal.durablePosition();
        if (!hasOldSegment) {
            return false;
        }
        long retainedStart = retention.start();
        if (journal.oldestEndPosition() > retainedStart) {
            return false;
        }
        // Dropping a segment rewrites its destinations, consumers, producers and branches. If there are many,
        // compaction would keep creating work for itself; with 50,000 queues, more work than their messages cause.
        long stateLength = Math.max(recordedLength(), compactedSize.length());
        boolean isStateLarge = stateLength > journal.segmentLength() / LARGE_STATE_DIVISOR;
        long spareLength = (isStateLarge ? 1L + LARGE_STATE_EXTRA_SEGMENTS : 1L) * journal.segmentLength();
        long keptLength = bodies.pinnedLength() + retention.length() + stateLength;
        boolean mustCopy = mustCopyOldest();
        // A standby keeps the same log, and does not report how much room it has.
        boolean isAmple = (mustCopy || lengthLimit.isOldestBeforeCopies())
                && site.state().role() == SiteRole.NONE
                && journal.isFreeSpaceExpendable()
                && pass.hasAmpleRoom(passLength());
        long length = retainedStart - journal.oldestPosition() - spareLength;
        // Garbage goes as soon as a new segment begins, or the journal would zero-fill a spare in its place.
        long restOfSegment = mustCopy ? 0 : Math.floorMod(-length, journal.segmentLength());
        boolean isTooLong = lengthLimit.check(length + restOfSegment, journal.liveLength() + keptLength, isAmple);
        boolean isInPass = pass.needsOldest(keptLength, journal.appendPosition() - retainedStart, isAmple);
        boolean isFree = (!isStateLarge || logStart.isDropped(journal.oldestEndPosition())) && !mustCopy;
        boolean isDue = isFree && !isAmple || isTooLong || reports.isDropDue(journal.oldestPosition());
        isOnlyForEarlyPass = !isDue && pass.isEarly();
        return isDue || isInPass;
    }

    /** An estimate of the bytes that it takes to rewrite all state other than messages. */
    private long recordedLength() {
        long length = 0;
        for (int i = 0; i < recorded.size(); i++) {
            length += recorded.get(i).recordedLength();
        }
        return length;
    }

    private boolean begin() {
        if (!isNeeded()) {
            return false;
        }
        isOutOfRoom = journal.isFull() && !hasRoomToBegin();
        if (isOutOfRoom) {
            return false;
        }
        event = FlightRecorderDetector.isOn() ? JournalCompactionEvent.begun() : null;
        segmentEnd = journal.oldestEndPosition();
        long start = journal.isOldestRetained() ? journal.oldestPosition() : segmentEnd;
        copier.open(start, segmentEnd);
        if (mustCopyOldest()) {
            lengthLimit.onCopy();
        }
        copiedLength = 0;
        copiedRecordsLength = 0;
        return true;
    }

    /** The copies need the space of the last dropped segment, which is freed once the log is synced up to its drop. */
    private boolean hasRoomToBegin() {
        long length = copyLength();
        if (length > 0 && journal.syncedPosition() < droppedPosition) {
            // The journal delays that fsync if only another node is full, and paused clients get turns meanwhile.
            journal.requestSync();
            return false;
        }
        long records = journal.referenceCount(journal.oldestPosition())
                + (bodyCompactor.isOldestNeeded() ? ExternalBodyStore.CHUNKS_PER_SEGMENT : 0);
        return reserve.admit(DiskUse.SEGMENT_COPY, (int) Math.max(1, Math.min(length, records)), length);
    }

    /** An estimate of what it takes to copy the oldest segment. History is left out, since it gives way. */
    private long copyLength() {
        long length = journal.oldestEndPosition() - journal.oldestPosition();
        return bodyCompactor.isOldestNeeded() ? length : Math.min(length, journal.oldestLiveLength());
    }

    /** @return whether the segment has no live messages left */
    private boolean copyLiveMessages(long appendLimit) {
        isAwaitingQuarantine = false;
        Progress progress = copier.step(appendLimit);
        isAwaitingRead = progress == Progress.AWAITING_READ;
        if (progress == Progress.DONE && journal.isOldestRetained() && storage.isPending()) {
            // The remaining references may be those of a deleted queue.
            return false;
        } else if (progress == Progress.DONE && journal.isOldestRetained()) {
            awaitQuarantine();
        }
        return progress == Progress.DONE && !isAwaitingQuarantine;
    }

    /** A damaged message that is in flight or uncommitted cannot be quarantined yet, so it is reported repeatedly. */
    private void awaitQuarantine() {
        if (copier.damaged().isEmpty()) {
            throw new JournalFailedException(
                    "segment is still referenced, but no live message was found in it: end=" + segmentEnd);
        }
        isAwaitingQuarantine = true;
        if (reportedNs == 0 || loop.nanoTime() - reportedNs >= REPORT_PAUSE_NS) {
            reportedNs = loop.nanoTime();
            copier.damaged().forEachOrderedLong(reports::report);
        }
    }

    /** @return whether all state recorded only in this segment has been rewritten */
    private boolean rewriteState() {
        long start = journal.appendPosition();
        long writtenBefore = effects.writtenLength();
        RewriteBudget budget = new RewriteBudget(effects, REWRITE_LENGTH);
        for (int i = 0; i < recorded.size() && !budget.hasRefused(); i++) {
            recorded.get(i).rewriteBefore(segmentEnd, effects, budget);
        }
        copiedRecordsLength -= effects.writtenLength() - writtenBefore;
        compactedSize.add(start, journal.appendPosition());
        isOutOfRoom = budget.isOutOfRoom();
        return !budget.hasRefused() && hasRoomFor(0);
    }

    private boolean fetchForDrop() {
        isAwaitingRead = !history.segments().fetch(segmentEnd) || !journal.fetchForDrop(segmentEnd);
        return !isAwaitingRead;
    }

    private void drop() {
        long length = segmentEnd - journal.oldestPosition();
        if (journal.isReplicated() || site.state().role() != SiteRole.NONE) {
            history.gaps().onLeaderDrops(history.lastDroppedWith(segmentEnd));
        }
        writeNumbers();
        logStart.writeAtLeast(new JournalEffectSink(journal), segmentEnd);
        journal.dropBefore(segmentEnd);
        recorded.forEach(part -> part.forgetBefore(segmentEnd));
        compactedSize.forgetBefore(segmentEnd);
        droppedPosition = journal.appendPosition();
        pass.onDropped(length - copiedLength, copiedRecordsLength - length);
        copier.close();
        retry.onSuccess();
        if (event != null) {
            event.end(journal.logLength());
        }
    }
}
