package io.epona.broker.message.queue;

import io.epona.broker.message.recall.PrefetchedDeliveries;
import io.epona.broker.message.recall.SlowStart;
import java.util.List;

/**
 * Takes prefetched messages back from the competing consumers of one queue. A {@linkplain PrefetchedDeliveries stale}
 * delivery is recalled if a waiting consumer could take it. That of a stalled consumer is also recalled for one that
 * works through later messages.
 *
 * <p>The broker does not know which deliveries an application has received. So a recall names one, and the client
 * returns nothing unless it still has that in its buffer.
 */
public final class PrefetchRecall {
    private final MessageQueue queue;
    private final List<QueueConsumer> consumers;

    public PrefetchRecall(MessageQueue queue) {
        this.queue = queue;
        this.consumers = queue.dispatcher().attached();
    }

    /**
     * Recalls what is due, and retries deferred consumers. Returns whether more can become due without a further
     * dispatch.
     */
    public boolean sweep(long nowMs, QueueScanBudget budget) {
        boolean isUnfinished = recall(nowMs, budget);
        if (queue.suspects != null) {
            queue.suspects.retryDeferred();
        }
        return isUnfinished;
    }

    private boolean recall(long nowMs, QueueScanBudget budget) {
        // A client returns its messages in a later frame than the one that begins the rationing.
        if (queue.isRationing
                && (queue.readyCount() == 0 && beingRecalled(nowMs).isEmpty() || !mayRation())) {
            queue.isRationing = false;
            consumers.forEach(consumer -> consumer.demand().endRationing());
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
            consumer.prefetched().sample(nowMs, consumer.prefetched().latestNumber() == highest ? second : highest);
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
            consumer.demand().renewRation();
        }
        return isOutOfRation;
    }

    /** Returns false if the budget has not lasted. */
    private boolean recallStale(long nowMs, QueueScanBudget budget) {
        RecallScan.Takers waiting = new RecallScan.Takers();
        RecallScan.Takers waitingOrWorking = new RecallScan.Takers();
        for (QueueConsumer consumer : consumers) {
            boolean isWaiting = consumer.canAccept() && consumer.demand().isWaiting();
            // A limit may evict a returned message that its consumer was about to receive, so only stalled consumers
            // return theirs.
            if (isWaiting && !queue.mayEvict()) {
                waiting.add(consumer);
            }
            if (isWaiting || consumer.prefetched().hasAdvanced()) {
                waitingOrWorking.add(consumer);
            }
            if (consumer.canAccept()) {
                consumer.demand().ask();
            }
        }
        for (int left = consumers.size(); left > 0; left--) {
            queue.nextHolder = (queue.nextHolder + 1) % consumers.size();
            QueueConsumer holder = consumers.get(queue.nextHolder);
            boolean isStalled = holder.prefetched().isStalled(nowMs);
            RecallScan.Takers takers = isStalled ? waitingOrWorking : waiting;
            if (!takers.isEmpty() && holder.prefetched().hasStale()) {
                holder.prefetched().recall(new RecallScan(holder, takers, isStalled, budget).run(), nowMs);
                if (budget.isSpent()) {
                    return false;
                }
            }
        }
        return true;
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

    /** Begins a consumer's {@link SlowStart} where that is harmless, or ends it if the ration is 0. */
    public void beginSlowStart(QueueConsumer consumer, int firstRation) {
        boolean isAllowed = consumer.demand().isRecallable() && isRationHarmless();
        consumer.demand().slowStart().begin(isAllowed ? firstRation : 0, queue.readyCount() * queue.averageLength());
    }

    /** Called when a consumer has been opened, which the others may now lose their groups or their precedence to. */
    public void onConsumerOpened() {
        if (!isRationHarmless()) {
            queue.dispatcher().endSlowStarts();
        }
    }

    /**
     * Called before a consumer returns its prefetched deliveries. It has no credit until its application asks for a
     * message.
     */
    public void onRecalled(QueueConsumer holder, long nextDeliveryId) {
        holder.onRecalled(nextDeliveryId);
        if (mayRation()) {
            queue.isRationing = true;
            for (QueueConsumer consumer : consumers) {
                if (consumer == holder || consumer.canAccept()) {
                    consumer.demand()
                            .beginRationing(
                                    consumer == holder || consumer.demand().hasDemand() ? 1 : 0);
                }
            }
        }
    }

    /** The consumers whose response to a recall is about to arrive. */
    public List<QueueConsumer> beingRecalled(long nowMs) {
        return consumers.stream()
                .filter(consumer -> consumer.prefetched().isBeingRecalled(nowMs))
                .toList();
    }
}
