package io.epona.broker.message.queue;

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
    private final List<QueueConsumer> deferred = new ArrayList<>();

    /** Since when each consumer has been waiting for a message that it gets once it has settled its others. */
    private final Map<QueueConsumer, Long> unsettledSinceMs = new IdentityHashMap<>();

    /** The consumers that have let the timeout pass once, and are not kept waiting again. */
    private final Set<QueueConsumer> batching = new HashSet<>();

    /** The suspects are the redeliveries up to this number. */
    private long lastNumber;

    /** Adds the messages that a lost consumer has in flight. Only the oldest of any other than a recallable one is ever counted. */
    public void add(QueueConsumer lost) {
        lost.scanInFlight(0, Long.MAX_VALUE, (deliveryId, chunk, index) -> {
            lastNumber = Math.max(lastNumber, chunk.number(index));
            return lost.demand().isRecallable();
        });
    }

    private boolean isSuspect(QueueEntryChunk chunk, int index) {
        return chunk.number(index) <= lastNumber && chunk.deliveryCount(index) > 0;
    }

    private boolean needsIsolation(QueueEntryChunk chunk, int index) {
        return isSuspect(chunk, index) && chunk.deliveryCount(index) >= ISOLATED_COUNT;
    }

    /** Whether a consumer may receive its next message now. If not, it accepts none until that may have changed. */
    boolean admits(QueueConsumer consumer, QueueEntryChunk chunk, int index, long nowMs) {
        boolean isRecallable = consumer.demand().isRecallable();
        if (isRecallable && isSuspect(chunk, index) && !consumer.demand().hasDemand()) {
            consumer.demand().allow(0);
            return false;
        }
        if (mustSettleFirst(consumer, isRecallable && needsIsolation(chunk, index), nowMs)
                || isSuspect(chunk, index)
                        && (isolated.holdsUp(consumer, nowMs)
                                || isRecallable
                                        && consumer.isolatedOnConnection().holdsUp(consumer, nowMs))) {
            consumer.setDeferred(true);
            deferred.add(consumer);
            return false;
        }
        return true;
    }

    private boolean mustSettleFirst(QueueConsumer consumer, boolean needsIsolation, long nowMs) {
        if (needsIsolation ? consumer.inFlightCount() == 0 : isolated.holder() != consumer) {
            return false;
        } else if (Math.abs(nowMs - unsettledSinceMs.computeIfAbsent(consumer, any -> nowMs))
                >= IsolatedDelivery.TIMEOUT_MS) {
            batching.add(consumer);
        }
        return !batching.contains(consumer);
    }

    void onSettled(QueueConsumer consumer) {
        if (consumer.inFlightCount() == 0) {
            unsettledSinceMs.remove(consumer);
        }
        retryDeferred();
    }

    /** Called just before a run that begins with this message. Returns whether the run must have no other. */
    boolean beforeDelivery(QueueConsumer consumer, QueueEntryChunk chunk, int index, long nowMs) {
        if (consumer.demand().isRecallable() && isSuspect(chunk, index)) {
            consumer.deliverNextSingly();
        }
        if (needsIsolation(chunk, index)) {
            isolated.begin(consumer, nowMs);
            consumer.isolatedOnConnection().begin(consumer, nowMs);
        }
        return isSuspect(chunk, index);
    }

    IsolatedDelivery isolated() {
        return isolated;
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Enqueues the deferred consumers for another dispatch. */
    void retryDeferred() {
        for (int i = 0; i < deferred.size(); i++) {
            QueueConsumer consumer = deferred.get(i);
            consumer.setDeferred(false);
            consumer.queue().enqueueConsumer(consumer);
        }
        deferred.clear();
    }

    void onDetached(QueueConsumer consumer) {
        batching.remove(consumer);
        unsettledSinceMs.remove(consumer);
    }
}
