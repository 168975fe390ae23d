package io.epona.broker.destination.delivery;

import io.epona.broker.destination.backlog.BacklogIndex;
import io.epona.broker.destination.backlog.BacklogIndexRegistry;
import io.epona.broker.destination.backlog.DestinationBacklog;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.message.queue.QueueObserverView;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.journal.Journal;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import org.agrona.concurrent.EpochClock;

/**
 * Evicts the oldest ready messages of backlogs that exceed a {@code dropOldest} or {@code deadLetter} limit. Event loop
 * only.
 */
public final class QueueOverflowEvictor {
    private static final AsyncLogger LOGGER = AsyncLogger.of(QueueOverflowEvictor.class);

    /** How many backlogs, and how many messages, one duty cycle processes. */
    private static final int BACKLOG_LIMIT = 1_000;

    private static final int MESSAGE_LIMIT = 1_000;

    /** How often ages are checked, and evictions that failed are retried. */
    private static final long CHECK_INTERVAL_MS = 500;

    /** How long waiting consumers and due messages have precedence. Under steady load there may always be some. */
    private static final long MAX_DEFERRAL_MS = 500;

    private final BacklogIndexRegistry backlogs;
    private final DeadLetterMover deadLetters;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final MovingKeyHolds holds;
    private final JournalEffectWriter effects;
    private final Journal journal;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final LongArrayList dropped = new LongArrayList();
    /** Backlogs to check again even if nothing changes in them. */
    private final Set<DestinationBacklog> toRecheck = new LinkedHashSet<>();

    private boolean isTimerSet;
    private int left;
    /** How many listed backlogs have yet to be checked in the current pass. */
    private int unvisitedCount;
    /** How many were listed when the last duty cycle ended. */
    private int carriedCount;

    private enum Result {
        WITHIN_LIMITS,
        /** Retried in the next duty cycle, which the awaited event triggers. */
        DEFERRED,
        /** A move keeps the consumers from the messages. */
        SPARED,
        /** There is nowhere to move the oldest message to. */
        STALLED
    }

    public QueueOverflowEvictor(
            BacklogIndexRegistry backlogs,
            DeadLetterMover deadLetters,
            MessageRemover removal,
            DeliveryStatistics statistics,
            MovingKeyHolds holds,
            JournalEffectWriter effects,
            Journal journal,
            BrokerEventLoop loop,
            EpochClock clock) {
        this.backlogs = backlogs;
        this.deadLetters = deadLetters;
        this.removal = removal;
        this.statistics = statistics;
        this.holds = holds;
        this.effects = effects;
        this.journal = journal;
        this.loop = loop;
        this.clock = clock;
    }

    /** Runs at the end of a duty cycle; whether another cycle is needed. */
    public boolean run() {
        int listedCount = backlogs.toTrim().size();
        if (unvisitedCount == 0 || listedCount > carriedCount) {
            unvisitedCount = listedCount;
        }
        int count = Math.min(BACKLOG_LIMIT, unvisitedCount);
        left = MESSAGE_LIMIT;
        for (int i = 0; i < count && left > 0; i++) {
            check(backlogs.toTrim().remove());
        }
        if (!toRecheck.isEmpty() && !isTimerSet) {
            isTimerSet = true;
            loop.schedule(CHECK_INTERVAL_MS, this::recheck);
        }
        // Deferred backlogs are listed again, so a long list alone must not keep the loop spinning.
        carriedCount = backlogs.toTrim().size();
        unvisitedCount = left <= 0 ? carriedCount : unvisitedCount - count;
        return left <= 0 || unvisitedCount > 0 || !backlogs.toCatchUp().isEmpty();
    }

    private void recheck() {
        isTimerSet = false;
        toRecheck.forEach(backlogs::awaitTrim);
        toRecheck.clear();
        loop.requestCycle();
    }

    private void check(DestinationBacklog backlog) {
        BacklogIndex owner = backlog.owner();
        if (!owner.isCurrent()) {
            return;
        }
        dropped.clear();
        boolean isIndexed = !owner.isPending() && (backlog.limits().isForOldest() || correctOldestArrival(backlog));
        // After a restart, messages that look ready may still be with consumers that have not resumed yet.
        boolean isKnown = isIndexed && owner.queue().awaitedHolders().isEmpty();
        Result result = isKnown && left > 0 ? trim(backlog, clock.time()) : Result.DEFERRED;
        if (!dropped.isEmpty()) {
            effects.require(Durability.OS).run(() -> removal.record(owner.queue(), dropped));
        }
        backlog.compact();
        backlog.endTrim();
        DestinationLimits limits = backlog.limits();
        if (result != Result.WITHIN_LIMITS
                || limits.isForOldest() && limits.maxAgeMs() > 0 && backlog.readyCount() > 0) {
            toRecheck.add(backlog);
        }
        if (result == Result.DEFERRED) {
            backlogs.awaitTrim(backlog);
            return;
        }
        backlog.endDeferral();
        if (backlog.setStalled(result == Result.STALLED)) {
            LOGGER.warn(
                    "limit exceeded, but messages cannot be dead-lettered: destination={} queue={} ready={}"
                            + " remedy=\"check deadLetterQueue and disk space\"",
                    backlog.destination().uri(),
                    owner.queue().name(),
                    backlog.readyCount());
        }
    }

    /**
     * The send gate does not read messages, so the age of the oldest must be right before it reaches the limit. Returns
     * false if it is being read, and has not reached the limit yet.
     */
    private boolean correctOldestArrival(DestinationBacklog backlog) {
        QueueObserverView view = backlog.owner().view();
        for (; left > 0 && backlog.findOldest(); left--) {
            if (!backlog.isOldestTooOld(clock.time()) && !backlog.owner().fetchArrival(view.chunk(), view.index())) {
                return false;
            } else if (!backlog.owner().correctArrival(view.chunk(), view.index())) {
                break;
            }
        }
        return true;
    }

    private Result trim(DestinationBacklog backlog, long nowMs) {
        BacklogIndex owner = backlog.owner();
        String target = null;
        while (backlog.findOldest() && (backlog.isOverfull() || backlog.isOldestTooOld(nowMs))) {
            QueueEntryChunk chunk = owner.view().chunk();
            int index = owner.view().index();
            if (backlog.limits().isForOldest() && holds.arriving().sparesFromEviction(chunk, index)) {
                return Result.SPARED;
            } else if (left <= 0
                    || backlog.limits().isForOldest() && isForConsumers(backlog, chunk.position(index), nowMs)) {
                return Result.DEFERRED;
            } else if (backlog.limits().isForOldest() && isAwaitingRelease(backlog, nowMs)) {
                return Result.DEFERRED;
            } else if (backlog.limits().isForOldest() && chunk.isExpired(index, nowMs)) {
                // The message is about to be expired, and belongs in the expiry queue.
                return Result.DEFERRED;
            } else if (!owner.fetchArrival(chunk, index)) {
                return Result.DEFERRED;
            } else if (owner.correctArrival(chunk, index)) {
                left--;
                continue;
            } else if (!backlog.limits().isForOldest()) {
                // Producers are blocked instead, based on the age that has just been verified.
                break;
            } else if (backlog.limits().atLimit() == AtLimit.DROP_OLDEST) {
                drop(owner.queue(), chunk, index);
            } else if (deadLetters.isSaturated()) {
                return Result.DEFERRED;
            } else {
                target = target == null ? deadLetters.routes().overflowQueue(backlog.destination()) : target;
                if (target.isEmpty() || !deadLetters.evict(owner.queue(), chunk, index, target, nowMs)) {
                    return deadLetters.isAwaitingRead(owner.queue()) ? Result.DEFERRED : Result.STALLED;
                }
            }
            left--;
        }
        return Result.WITHIN_LIMITS;
    }

    /** Whether a consumer may be about to get the message at this position. */
    private boolean isForConsumers(DestinationBacklog backlog, long position, long nowMs) {
        return backlog.owner().queue().isScheduled()
                && (position >= journal.durablePosition() || backlog.defer(nowMs) < MAX_DEFERRAL_MS);
    }

    /** A due message that is released later may be the oldest, and would outlast newer ones that are evicted now. */
    private boolean isAwaitingRelease(DestinationBacklog backlog, long nowMs) {
        MessageQueue queue = backlog.owner().queue();
        return (QueueEntryDeadlines.isReleasePending(queue, nowMs) || deadLetters.isAwaitingRead(queue))
                && backlog.defer(nowMs) < MAX_DEFERRAL_MS;
    }

    private void drop(MessageQueue queue, QueueEntryChunk chunk, int index) {
        statistics.trace().onLeft(queue, chunk.number(index), DeadLetterMover.DeadLetterCause.LIMIT.label());
        statistics.onDeadLettered(queue, DeadLetterMover.DeadLetterCause.LIMIT);
        removal.remove(queue, chunk, index, dropped);
    }
}
