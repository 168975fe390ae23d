package io.epona.broker.message.queue;

import io.epona.broker.message.recall.ConsumerDemand;
import io.epona.broker.message.recall.PrefetchedDeliveries;
import java.util.List;

/**
 * Takes prefetched messages back from the competing consumers of one queue. A {@linkplain PrefetchedDeliveries stale}
 * delivery is recalled if a waiting consumer could take it. That of a hung consumer is also recalled for one that
 * works through later messages.
 *
 * <p>The broker does not know which deliveries an application has received. So a recall names one, and the client
 * returns nothing unless it still has that in its buffer.
 */
public final class PrefetchRecall {
    /** A backlog up to this size costs less than another round trip. */
    private static final long SMALL_BACKLOG = 16 * 1024;

    /** A stalled consumer is hung once its competitors have meanwhile finished this many messages each, on average. */
    private static final long HUNG_JOBS = 8;

    private final MessageQueue queue;
    private final List<QueueConsumer> consumers;
    private final RecallState state;

    public PrefetchRecall(MessageQueue queue) {
        this.state = queue.recallState();
        this.queue = queue;
        this.consumers = queue.dispatcher().attached();
    }

    /**
     * Recalls what is due, and retries deferred consumers. Returns whether more can become due without a further
     * dispatch.
     */
    public boolean sweep(long nowMs, QueueScanBudget budget) {
        boolean isUnfinished = recall(nowMs, budget);
        if (queue.knownSuspects() != null) {
            queue.knownSuspects().retryDeferred();
        }
        return isUnfinished;
    }

    private boolean recall(long nowMs, QueueScanBudget budget) {
        // A client returns its messages in a later frame than the one that begins the rationing.
        if (state.isRationing()
                && (queue.readyCount() == 0 && beingRecalled(nowMs).isEmpty() || !mayRation())) {
            state.setRationing(false);
            queue.dispatcher().endRations();
        }
        if (!queue.hasCompetingConsumers()) {
            return false;
        }
        sample(nowMs);
        boolean hasStale = false;
        boolean isAging = false;
        for (QueueConsumer consumer : consumers) {
            PrefetchedDeliveries prefetched = consumer.prefetched();
            budget.chargeEntry();
            hasStale |= prefetched.hasStale();
            isAging |= prefetched.hasAny()
                    && (!prefetched.isStalled(nowMs) || prefetched.staleTo() < consumer.lastDeliveryId());
            isAging |= renewIfStalled(consumer, nowMs);
        }
        return hasStale && !recallStale(nowMs, budget) || isAging;
    }

    private void sample(long nowMs) {
        long highest = 0;
        long second = 0;
        for (QueueConsumer consumer : consumers) {
            long number = consumer.prefetched().latestNumber();
            second = Math.max(second, Math.min(highest, number));
            highest = Math.max(highest, number);
        }
        for (QueueConsumer consumer : consumers) {
            long othersNumber = consumer.prefetched().latestNumber() == highest ? second : highest;
            consumer.prefetched().sample(nowMs, othersNumber, queue.entries().removedCount());
        }
    }

    /**
     * A client that reports no demand may need more than its ration before it settles anything. Returns whether this is
     * one.
     */
    private static boolean renewIfStalled(QueueConsumer consumer, long nowMs) {
        boolean isOutOfRation =
                !consumer.demand().isRecallable() && consumer.demand().allowance() == 0;
        if (isOutOfRation && consumer.prefetched().isStalled(nowMs)) {
            consumer.prefetched().restartStall(nowMs);
            consumer.demand().assumeDemand();
        }
        return isOutOfRation;
    }

    /** Returns false if the budget has not lasted. */
    private boolean recallStale(long nowMs, QueueScanBudget budget) {
        RecallScan.Takers waiting = new RecallScan.Takers();
        RecallScan.Takers waitingOrWorking = new RecallScan.Takers();
        for (QueueConsumer consumer : consumers) {
            boolean isWaiting = consumer.canAccept() && consumer.demand().isWaiting();
            if (isWaiting) {
                waiting.add(consumer);
            }
            if (isWaiting || consumer.prefetched().hasAdvanced()) {
                waitingOrWorking.add(consumer);
            }
            if (consumer.canAccept()) {
                consumer.demand().ask();
            }
        }
        int minInFlight = minInFlightToRecall(waiting, nowMs);
        for (int left = consumers.size(); left > 0; left--) {
            QueueConsumer holder = consumers.get(state.nextHolder(consumers.size()));
            boolean isStalled = holder.prefetched().isStalled(nowMs);
            boolean isHung = isStalled && isFarBehind(holder);
            RecallScan.Takers takers = isHung ? waitingOrWorking : waiting;
            if (!takers.isEmpty() && mayRecall(holder, nowMs) && (isHung || holder.inFlightCount() >= minInFlight)) {
                holder.prefetched().recall(new RecallScan(holder, takers, isStalled, budget).run(), nowMs);
                if (budget.isSpent()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** A limit may evict a returned message that its consumer was about to receive, unless that is stalled. */
    private boolean mayRecall(QueueConsumer holder, long nowMs) {
        return holder.prefetched().hasStale()
                && (!queue.mayEvict() || holder.prefetched().isStalled(nowMs));
    }

    /** In a pool whose jobs all take seconds, each worker is stalled, and none would reach the messages sooner. */
    private boolean isFarBehind(QueueConsumer holder) {
        return holder.prefetched().overtakenCount(queue.entries().removedCount()) >= HUNG_JOBS * (consumers.size() - 1);
    }

    /**
     * A client returns its whole buffer, so the fullest ones are recalled first, and the others only if a consumer
     * still waits after that. A poll cannot wait for a second round, and one overdue response may be the first of many.
     */
    private int minInFlightToRecall(RecallScan.Takers waiting, long nowMs) {
        int most = 0;
        for (QueueConsumer holder : consumers) {
            PrefetchedDeliveries prefetched = holder.prefetched();
            if (holder.demand().isPolling() || prefetched.isSilent() && !prefetched.isBeingRecalled(nowMs)) {
                return 0;
            } else if (holder.inFlightCount() > most
                    && (prefetched.isBeingRecalled(nowMs) || mayRecall(holder, nowMs))
                    && waiting.takeAnyMessageOf(holder, prefetched.isStalled(nowMs))) {
                most = holder.inFlightCount();
            }
        }
        return most;
    }

    private boolean mayRation() {
        return queue.hasCompetingConsumers() && isRationHarmless();
    }

    /**
     * A consumer that is out of its ration would lose its groups, and its precedence over those of a lower priority. A
     * limit could evict the messages that it would have prefetched.
     */
    private boolean isRationHarmless() {
        ConsumerDispatcher dispatcher = queue.dispatcher();
        return !queue.mayEvict()
                && (!queue.hasCompetingConsumers() || dispatcher.groups() == null && !dispatcher.hasPriorities());
    }

    /** Gives a consumer the first ration that its client asks for, where that is harmless; 0 asks for none. */
    public void beginSlowStart(QueueConsumer consumer, int firstRation) {
        boolean hasBacklog = queue.readyCount() * queue.entries().averageLength() > SMALL_BACKLOG;
        if (firstRation > 0 && hasBacklog && consumer.demand().isRecallable() && isRationHarmless()) {
            consumer.demand().beginRation(firstRation);
        } else if (!state.isRationing()) {
            consumer.demand().endRation();
        }
    }

    /** Called when a consumer has been opened, which the others may now lose their groups or their precedence to. */
    public void onOpened(QueueConsumer consumer) {
        ConsumerDemand demand = consumer.demand();
        if (!isRationHarmless()) {
            queue.dispatcher().endRations();
        } else if (state.isRationing() && demand.isRecallable() && consumer.lastDeliveryId() == 0) {
            demand.beginRation(1);
        }
    }

    /**
     * Called before a consumer returns its prefetched deliveries. It has no credit until its application asks for a
     * message. Rations keep the first consumer with credit from prefetching all returned messages.
     */
    public void onRecalled(QueueConsumer holder, long nextDeliveryId) {
        holder.onRecalled(nextDeliveryId);
        if (mayRation()) {
            state.setRationing(true);
            long share = Math.max(1, (queue.readyCount() + holder.inFlightCount()) / consumers.size());
            consumers.forEach(consumer -> consumer.demand().limitRation(share));
            holder.demand().beginRation(1);
        }
    }

    /** The consumers whose response to a recall is about to arrive. */
    public List<QueueConsumer> beingRecalled(long nowMs) {
        return consumers.stream()
                .filter(consumer -> consumer.prefetched().isBeingRecalled(nowMs))
                .toList();
    }
}
