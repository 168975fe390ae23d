package io.epona.broker.recovery.compaction;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.recovery.compaction.SegmentCopier.Progress;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.job.JobRetry;
import io.epona.logging.AsyncLogger;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * Copies {@linkplain ScatterSurvey scattered backlogs} to the end of the log while the disk has time and room, so that
 * a consumer gets many messages from each read. The originals become garbage for the {@link JournalCompactor}. Event
 * loop only.
 *
 * <p>It copies only original records. So it copies no message twice, and needs no state that survives a restart.
 */
public final class BacklogSorter {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BacklogSorter.class);

    private static final int STEP_LENGTH = 256 * 1024;

    /** No step begins while more than this is not durable, since a client's commit would wait for it. */
    private static final int MAX_UNWRITTEN_LENGTH = 3 * STEP_LENGTH;

    /** A client that waits for each commit writes again within this time, and should find the disk idle. */
    private static final long CLIENT_GAP_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The interval between steps beside clients that leave no such gaps, or that drain a backlog. */
    private static final long SLOW_STEP_NS = TimeUnit.MILLISECONDS.toNanos(40);

    /** Copies may put a standby behind by this fraction of a segment. */
    private static final int STANDBY_LAG_DIVISOR = 8;

    private static final int REPLICA_POLL_MS = 20;

    private final Journal journal;
    private final JournalEffectWriter effects;
    private final SiteStore site;
    private final JournalCompactor compactor;
    private final BrokerEventLoop loop;
    private final JobRetry retry;
    private final ScatterSurvey survey;
    private final SegmentCopier copier;
    private final QueueScanBudget budget = new QueueScanBudget();

    /** The base positions of the segments that are left to sort. An open copier works on the first. */
    private final ArrayDeque<Long> segments = new ArrayDeque<>();

    private long delayMs;
    private boolean isReviewScheduled;
    private boolean isPaused;
    private long seenWrittenLength = -1;
    private long copiedLength;

    /** The end of the last record that a client may wait for; 0 once it is durable. */
    private long awaitedPosition;

    private long clientActiveNs;
    private long steppedNs;

    public BacklogSorter(
            Journal journal,
            BrokerState state,
            JournalCompactor compactor,
            long heapBudget,
            BrokerEventLoop loop,
            EpochClock clock) {
        this.journal = journal;
        this.compactor = compactor;
        this.loop = loop;
        retry = journal.jobs().newRetry("sorting");
        effects = state.effects();
        site = state.site();
        int capacity = SortBuffer.capacityFor(heapBudget);
        survey = new ScatterSurvey(journal, state, clock, capacity);
        copier = new SegmentCopier(
                journal,
                state,
                clock,
                capacity,
                length -> effects.reserve().admit(DiskUse.COPY, 1, length),
                this::isWanted);
    }

    /** Sets how long a backlog is watched before it is sorted. With 0, the initial value, none is. */
    public void setDelay(long newDelayMs) {
        delayMs = newDelayMs;
    }

    /** The size of all its copies so far. */
    public long copiedLength() {
        return copiedLength;
    }

    /**
     * Performs one step if there is work.
     *
     * @return whether another step should follow
     */
    public boolean step() {
        boolean hasOtherWrite = effects.writtenLength() != seenWrittenLength;
        if (hasOtherWrite) {
            scheduleReview();
        }
        boolean isMoreDue =
                (!segments.isEmpty() || survey.isStepDue()) && mayWork() && (yieldsToClients(hasOtherWrite) || work());
        seenWrittenLength = effects.writtenLength();
        return isMoreDue;
    }

    private void scheduleReview() {
        if (!isReviewScheduled && delayMs > 0 && survey.isWorthwhile()) {
            isReviewScheduled = true;
            loop.schedule(delayMs, this::review);
        }
    }

    private void review() {
        isReviewScheduled = false;
        if (survey.review(delayMs)) {
            scheduleReview();
        }
        if (!survey.hasScattered()) {
            segments.clear();
            copier.close();
            retry.onSuccess();
        }
    }

    private boolean mayWork() {
        if (isPaused || retry.isPaused()) {
            return false;
        } else if (!compactor.acceptsGarbage() || journal.isVolumeBusy()) {
            pause(delayMs);
        } else if (journal.isReplicaBehind()) {
            pause(REPLICA_POLL_MS);
        }
        return !isPaused && areCopiesWritten();
    }

    private void pause(long pauseMs) {
        isPaused = true;
        loop.schedule(pauseMs, () -> isPaused = false);
    }

    /** Whether the disk and the standby keep up with the copies. A standby that is cut off has no pin. */
    private boolean areCopiesWritten() {
        long standbyLag = journal.appendPosition() - site.pinnedPosition();
        return journal.appendPosition() - journal.durablePosition() <= MAX_UNWRITTEN_LENGTH
                && (site.state().role() == SiteRole.NONE
                        || standbyLag >= 0 && standbyLag <= journal.segmentLength() / STANDBY_LAG_DIVISOR);
    }

    private boolean yieldsToClients(boolean hasOtherWrite) {
        long nowNs = loop.nanoTime();
        if (hasOtherWrite || awaitedPosition != 0) {
            clientActiveNs = nowNs;
        }
        if (hasOtherWrite && !effects.areAllDeferrable()) {
            awaitedPosition = journal.appendPosition();
        }
        if (awaitedPosition <= journal.durablePosition()) {
            awaitedPosition = 0;
        }
        return (nowNs - clientActiveNs < CLIENT_GAP_NS || survey.isAnyDraining()) && nowNs - steppedNs < SLOW_STEP_NS;
    }

    private boolean work() {
        steppedNs = loop.nanoTime();
        if (segments.isEmpty() ? examine() : copy()) {
            return true;
        }
        journal.reads().park(JournalCompactor.WAKE_UP);
        return false;
    }

    /** @return false if it has to wait for a read */
    private boolean examine() {
        budget.refill(1);
        segments.addAll(survey.step(budget));
        return !budget.isAwaitingRead();
    }

    /** @return false if it has to wait for a read */
    private boolean copy() {
        long before = journal.appendPosition();
        Progress progress = copy(segments.element(), before + STEP_LENGTH);
        copiedLength += journal.appendPosition() - before;
        journal.discountCopies(journal.appendPosition() - before);
        if (progress == Progress.DONE || progress == Progress.OUT_OF_ROOM) {
            copier.close();
            segments.remove();
            retry.onSuccess();
        }
        if (segments.isEmpty()) {
            survey.onSorted();
            LOGGER.info("scattered backlogs are sorted: copiedBytesSinceStart={}", copiedLength);
        }
        return progress != Progress.AWAITING_READ;
    }

    private Progress copy(long base, long appendLimit) {
        if (base < journal.oldestPosition()) {
            return Progress.DONE;
        } else if (!copier.isOpen()) {
            // Like compaction, this copies only what is durable and has reached the standby.
            long limit = Math.min(journal.durablePosition(), site.pinnedPosition());
            copier.open(
                    base, Math.max(base, Math.min(base + journal.segment(base).length(), limit)));
        }
        try {
            return copier.step(appendLimit);
        } catch (JournalFailedException e) {
            retry.pauseAfter(e, loop::schedule);
            return Progress.MORE;
        }
    }

    private boolean isWanted(JournalMessageRecord stored, MessageQueue queue) {
        return !stored.isRelocated() && survey.isScattered(queue) && !copier.isUncommitted(stored);
    }
}
