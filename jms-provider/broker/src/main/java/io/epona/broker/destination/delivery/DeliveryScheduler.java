package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.CpuCacheWarmer;
import io.epona.broker.message.queue.DispatchStopReason;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PrefetchRecall;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueDispatchTurn;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueObserverView;
import io.epona.broker.message.queue.QueueReadAhead;
import io.epona.broker.message.queue.SuspectDispatch;
import io.epona.broker.message.recall.IsolationTurn;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.journal.Journal;
import io.epona.protocol.transport.ChunkedQueue;
import io.epona.protocol.wire.Demand;
import io.epona.shaded.org.agrona.collections.LongArrayQueue;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.agrona.concurrent.EpochClock;

/**
 * Decides which queues have work, gives each a turn per duty cycle, and runs the tasks that wait for a turn. Event loop
 * only.
 */
public final class DeliveryScheduler {
    /** How many messages a queue delivers before the next queue's turn. */
    private static final int TURN_LIMIT = 256;

    /** The lower limit for a queue that delivers history, so that it does not delay live traffic. */
    private static final int HISTORY_TURN_LIMIT = 32;

    /** A send waits for several dispatches, so a lone selector gets only this fraction of the scan budget in each. */
    private static final int MIN_SHARERS = 4;

    /** With this many scheduled queues, a dispatch takes noticeably long. */
    private static final int MANY_QUEUES = 16;

    private final Journal journal;
    private final EpochClock clock;
    private final DestinationPolicyResolver policies;
    private final MessageRemover removal;
    private final ExpiredMessageHandler expiry;
    private final RedeliveryHandler redelivery;
    private final DeliveryStatistics statistics;
    private final MessageStageLatencies stages;
    private final ChunkedQueue<MessageQueue> scheduled = new ChunkedQueue<>();
    private final ArrayDeque<MessageQueue> waitingForDisk = new ArrayDeque<>();
    /** Queues whose only new work is a message that is not durable yet, and the positions of those messages. */
    private final ChunkedQueue<MessageQueue> awaitingDurable = new ChunkedQueue<>();

    private final LongArrayQueue awaitedPositions = new LongArrayQueue();
    private final QueuedMessageReader message;
    private final RelocationOrigins origins;
    private final QueueDispatchTurn turn;
    private final MovingKeyHolds holds;
    private final DeliveryRateLimiter rates;
    private final RecallSweeper recalls;
    private final CpuCacheWarmer cpuCache = new CpuCacheWarmer();
    /** See {@link #afterTurn}. */
    private final Map<MessageQueue, Deque<AfterTurnTask>> afterTurnTasks = new HashMap<>();

    /** Queues that deliver history. */
    private final Set<MessageQueue> historyQueues = Collections.newSetFromMap(new IdentityHashMap<>());

    private long deliveredCount;
    /** The time of the current {@link #dispatch}. */
    private long dispatchMs;

    public DeliveryScheduler(
            Journal journal,
            BrokerEventLoop loop,
            EpochClock clock,
            DestinationPolicyResolver policies,
            MessageRemover removal,
            ExpiredMessageHandler expiry,
            RedeliveryHandler redelivery,
            DeliveryStatistics statistics,
            QueuedMessageReader message,
            RelocationOrigins origins,
            MovingKeyHolds holds,
            DeliveryRateLimiter rates,
            MessageStageLatencies stages) {
        this.policies = policies;
        this.journal = journal;
        this.clock = clock;
        this.removal = removal;
        this.expiry = expiry;
        this.redelivery = redelivery;
        this.statistics = statistics;
        this.message = message;
        this.origins = origins;
        this.turn = new QueueDispatchTurn(message, origins::originOf);
        this.holds = holds;
        this.rates = rates;
        this.recalls = new RecallSweeper(loop, clock, policies, journal.reads());
        this.stages = stages;
    }

    /** Whether so many queues are scheduled that other work should not wait for all their turns. */
    public boolean hasManyScheduled() {
        return scheduled.size() >= MANY_QUEUES;
    }

    /** Schedules a queue for this duty cycle or, if its only work is a new message, for when that is durable. */
    public void schedule(MessageQueue queue) {
        if (!queue.isScheduled()) {
            queue.setScheduled(true);
            long news = queue.triggerPosition();
            if (news < 0 || news < journal.durablePosition()) {
                scheduled.add(queue);
            } else {
                awaitingDurable.add(queue);
                awaitedPositions.addLong(news);
            }
        }
    }

    private record AfterTurnTask(QueueConsumer consumer, long appendPosition, Runnable task) {}

    /** Marks a queue as delivering history, which gives it shorter turns. */
    public void setDeliversHistory(MessageQueue queue, boolean deliversHistory) {
        if (deliversHistory) {
            historyQueues.add(queue);
        } else {
            historyQueues.remove(queue);
        }
    }

    /**
     * Runs a task as soon as a consumer has been sent all that it can take of its queue's present messages. The task
     * waits neither for later messages to become durable, nor for other consumers to drain a backlog once this one has
     * used up its credit or its ration.
     */
    public void afterTurn(QueueConsumer consumer, Runnable task) {
        MessageQueue queue = consumer.queue();
        afterTurnTasks
                .computeIfAbsent(queue, _ -> new ArrayDeque<>(1))
                .add(new AfterTurnTask(consumer, journal.appendPosition(), task));
        schedule(queue);
    }

    /**
     * Like {@link #afterTurn}, but also waits for the messages that a recall finds for an application that polls.
     *
     * @param defer asked if the consumer has received nothing, although the queue has messages. Returns whether it will
     *     poll again later, in which case the task does not run now
     */
    public void poll(QueueConsumer consumer, BooleanSupplier defer, Runnable task) {
        long lastId = consumer.lastDeliveryId();
        Runnable end = () -> {
            boolean isUnserved = consumer.lastDeliveryId() == lastId
                    && consumer.hasCreditAndRation()
                    && consumer.queue().messageCount() > consumer.inFlightCount();
            if (!isUnserved || !defer.getAsBoolean()) {
                consumer.demand().onPollEnded();
                task.run();
            }
        };
        afterTurn(consumer, () -> {
            if (!recalls.recallFor(consumer, () -> afterTurn(consumer, end))) {
                end.run();
            }
        });
    }

    /** @param isWorking whether the application may still work on the last message that it has acknowledged */
    public void onRecalled(QueueConsumer consumer, long nextDeliveryId, boolean isWorking) {
        new PrefetchRecall(consumer.queue()).onRecalled(consumer, nextDeliveryId);
        if (isWorking) {
            keepGroup(consumer, consumer.keptGroup().lastAcknowledgedKey());
            consumer.keptGroup().endAtCredit();
        }
    }

    /** Handles a client's {@code KeepGroup}. */
    public void keepGroup(QueueConsumer consumer, long key) {
        consumer.queue().keepGroup(consumer, key);
        recalls.limitKeptGroup(consumer);
    }

    /** Handles a client's {@code ReportDemand}. */
    public void onDemand(QueueConsumer consumer, Demand demand, long nextDeliveryId) {
        if (demand == Demand.NONE) {
            consumer.prefetched().onRecallAnswered();
            recalls.resumePolls();
            return;
        }
        consumer.demand().onReport(demand, nextDeliveryId);
        schedule(consumer.queue());
        if (demand == Demand.WAITING) {
            afterTurn(consumer, () -> recalls.sweepFor(consumer));
        }
    }

    public void onIsolationGranted(IsolationTurn isolation) {
        recalls.onGranted(isolation);
    }

    /** The time of the clock that dispatch uses. */
    public long nowMs() {
        return clock.time();
    }

    /**
     * Runs the queue's tasks that began when the journal ended at or before this position, or whose consumer can take
     * no more.
     */
    private void endTurn(MessageQueue queue, long position) {
        if (!afterTurnTasks.isEmpty()) {
            endTurn(queue, task -> task.appendPosition() <= position);
        }
    }

    private void endTurn(MessageQueue queue, Predicate<AfterTurnTask> isServed) {
        Deque<AfterTurnTask> tasks = afterTurnTasks.get(queue);
        if (tasks == null) {
            return;
        }
        // A task may add another, which needs a turn of its own.
        for (int left = tasks.size(); left > 0; left--) {
            AfterTurnTask next = tasks.remove();
            if (isServed.test(next) || !next.consumer().hasCreditAndRation()) {
                next.task().run();
            } else {
                tasks.add(next);
            }
        }
        if (tasks.isEmpty()) {
            afterTurnTasks.remove(queue);
        }
    }

    /** The number of deliveries so far. */
    public long deliveredCount() {
        return deliveredCount;
    }

    /** Reschedules the queues whose next message was not durable. */
    public void onDurable() {
        for (MessageQueue queue = waitingForDisk.poll(); queue != null; queue = waitingForDisk.poll()) {
            scheduled.add(queue);
        }
        long durablePosition = journal.durablePosition();
        origins.onDurable(durablePosition);
        while (!awaitedPositions.isEmpty() && awaitedPositions.peekLong() < durablePosition) {
            awaitedPositions.removeLong();
            scheduled.add(awaitingDurable.poll());
        }
    }

    /** Gives each scheduled queue one turn, and returns whether there is work for another duty cycle. */
    public boolean dispatch() {
        holds.beginDispatch();
        removal.releaseGroups();
        if (!journal.mayDeliver()) {
            return false;
        }
        long durablePosition = journal.durablePosition();
        long nowMs = clock.time();
        dispatchMs = nowMs;
        message.beginDispatch();
        turn.spare(holds.sparedFromExpiry());
        int sharers = scheduled.size();
        int parkedCount = 0;
        for (int turns = sharers; turns > 0; turns--) {
            if (turns > 1 && (sharers - turns) % CpuCacheWarmer.LIMIT == 0) {
                cpuCache.beforeTurns(scheduled, Math.min(turns, CpuCacheWarmer.LIMIT));
            }
            MessageQueue queue = scheduled.poll();
            if (policies.isDeliveryPaused(queue.fullName()) || holds.skipsTurn(queue)) {
                queue.setScheduled(false);
                rates.endTurn(queue, 0, false);
                endTurn(queue, Long.MAX_VALUE);
                continue;
            } else if (QueueObserverView.isBlocked(queue)) {
                parkedCount += QueueObserverView.observerOf(queue).isAwaitingRead() ? 1 : 0;
                scheduled.add(queue);
                continue;
            }
            DispatchStopReason result = runTurn(queue, durablePosition, nowMs, sharers);
            switch (result) {
                case DONE, THROTTLED -> {
                    queue.setScheduled(false);
                    endTurn(queue, Long.MAX_VALUE);
                }
                case NOT_DURABLE -> {
                    waitingForDisk.add(queue);
                    endTurn(queue, durablePosition);
                }
                case AT_HORIZON -> {
                    waitingForDisk.add(queue);
                    endTurn(queue, Long.MIN_VALUE);
                }
                case AWAITING_READ -> {
                    message.park(() -> scheduled.add(queue));
                    endTurn(
                            queue,
                            task -> task.appendPosition() <= durablePosition
                                    && QueueReadAhead.needsNoRead(task.consumer(), turn));
                }
                case LIMIT -> {
                    scheduled.add(queue);
                    endTurn(queue, Long.MIN_VALUE);
                }
                default -> throw new IllegalStateException("result=" + result);
            }
        }
        stages.endDelivered();
        return redelivery.flags().reviewHorizons() || scheduled.size() > parkedCount;
    }

    private DispatchStopReason runTurn(MessageQueue queue, long durablePosition, long nowMs, int sharers) {
        queue.restrict(holds.filterFor(queue));
        expiry.begin(nowMs);
        statistics.trace().begin(queue, nowMs);
        int limit = !historyQueues.isEmpty() && historyQueues.contains(queue) ? HISTORY_TURN_LIMIT : TURN_LIMIT;
        turn.begin(durablePosition, nowMs, limit, Math.max(MIN_SHARERS, sharers), expiry)
                .allow(rates.beginTurn(queue));
        long deliveredBefore = deliveredCount;
        SuspectDispatch.beginTurn(queue);
        DispatchStopReason result = queue.dispatch(turn);
        rates.endTurn(queue, deliveredCount - deliveredBefore, result == DispatchStopReason.THROTTLED);
        expiry.end(queue);
        recalls.watch(queue);
        return result;
    }

    /** Drops all messages of a deleted queue. None may still be in flight. */
    public void discard(MessageQueue queue) {
        statistics.onDiscarded(queue);
        removal.discard(queue);
        rates.forget(queue);
        historyQueues.remove(queue);
    }

    /**
     * Counts a run of deliveries.
     *
     * @param isHistory whether the messages are from history, so that their age is no latency
     */
    public void onDelivered(QueueEntryChunk chunk, int from, int count, boolean isHistory) {
        deliveredCount += count;
        if (chunk.deliveryCount(from) > 0) {
            statistics.onRedelivered(MessageQueue.of(chunk), count);
        } else if (!isHistory) {
            stages.onDelivered(dispatchMs, chunk.number(from), count);
        }
    }
}
