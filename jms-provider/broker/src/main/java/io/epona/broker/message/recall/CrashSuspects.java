package io.epona.broker.message.recall;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds out which message of a queue crashes its consumers. The <em>suspects</em> are those that a client had in flight when it was
 * lost. A recallable consumer receives them singly, each when its application asks, so the next crash shows which one it was at.
 *
 * <p>That crash also hits the rest of a batch, and the process's other threads. So a suspect that has been counted is <em>isolated</em>:
 * its consumer gets no other message meanwhile, and its queue and connection no other suspect. An application that settles only
 * complete batches would wait for ever, so the isolation has a timeout.
 *
 * <p>Nothing of this is journaled. After a restart, the next crash names the suspects again.
 */
public final class CrashSuspects {
    /** The first crash leaves all suspects with a count of 1. */
    private static final int ISOLATED_COUNT = 2;

    private final IsolatedDelivery isolated = new IsolatedDelivery();
    private final List<TrackedConsumer> deferred = new ArrayList<>();

    /** Since when each consumer has been waiting for a message that it gets once it has settled its others. */
    private final Map<TrackedConsumer, Long> unsettledSinceMs = new IdentityHashMap<>();

    /** The consumers that have let the timeout pass once, and are not kept waiting again. */
    private final Set<TrackedConsumer> batching = new HashSet<>();

    /** The suspects are the redeliveries up to this number. */
    private long lastNumber;

    /** Adds a message that a lost consumer had in flight. */
    public void add(long messageNumber) {
        lastNumber = Math.max(lastNumber, messageNumber);
    }

    private boolean isSuspect(long number, int deliveryCount) {
        return number <= lastNumber && deliveryCount > 0;
    }

    private boolean needsIsolation(long number, int deliveryCount) {
        return isSuspect(number, deliveryCount) && deliveryCount >= ISOLATED_COUNT;
    }

    /** Whether a consumer may receive its next message now. If not, it accepts none until that may have changed. */
    public boolean admits(TrackedConsumer consumer, long number, int deliveryCount, long nowMs) {
        boolean isRecallable = consumer.demand().isRecallable();
        if (isRecallable
                && isSuspect(number, deliveryCount)
                && !consumer.demand().hasDemand()) {
            consumer.demand().allow(0);
            return false;
        }
        if (mustSettleFirst(consumer, isRecallable && needsIsolation(number, deliveryCount), nowMs)
                || isSuspect(number, deliveryCount)
                        && (isolated.holdsUp(consumer, nowMs)
                                || isRecallable
                                        && consumer.isolatedOnConnection().holdsUp(consumer, nowMs))) {
            consumer.setDeferred(true);
            deferred.add(consumer);
            return false;
        }
        return true;
    }

    private boolean mustSettleFirst(TrackedConsumer consumer, boolean needsIsolation, long nowMs) {
        if (needsIsolation ? consumer.inFlightCount() == 0 : isolated.holder() != consumer) {
            return false;
        } else if (Math.abs(nowMs - unsettledSinceMs.computeIfAbsent(consumer, any -> nowMs))
                >= IsolatedDelivery.TIMEOUT_MS) {
            batching.add(consumer);
        }
        return !batching.contains(consumer);
    }

    public void onSettled(TrackedConsumer consumer) {
        if (consumer.inFlightCount() == 0) {
            unsettledSinceMs.remove(consumer);
        }
        retryDeferred();
    }

    /** Called just before a run that begins with this message. Returns whether the run must have no other. */
    public boolean beforeDelivery(TrackedConsumer consumer, long number, int deliveryCount, long nowMs) {
        if (consumer.demand().isRecallable() && isSuspect(number, deliveryCount)) {
            consumer.deliverNextSingly();
        }
        if (needsIsolation(number, deliveryCount)) {
            isolated.begin(consumer, nowMs);
            consumer.isolatedOnConnection().begin(consumer, nowMs);
        }
        return isSuspect(number, deliveryCount);
    }

    public IsolatedDelivery isolated() {
        return isolated;
    }

    public boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Enqueues the deferred consumers for another dispatch. */
    public void retryDeferred() {
        for (int i = 0; i < deferred.size(); i++) {
            TrackedConsumer consumer = deferred.get(i);
            consumer.setDeferred(false);
            consumer.enqueue();
        }
        deferred.clear();
    }

    public void onDetached(TrackedConsumer consumer) {
        batching.remove(consumer);
        unsettledSinceMs.remove(consumer);
    }
}
