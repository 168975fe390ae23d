package io.epona.broker.message.recall;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds out which message of a queue crashes its consumers. The <em>suspects</em> are those that a client had in flight
 * when it was lost. A recallable consumer receives them singly, each when its application asks, so the next crash shows
 * which one it was at.
 *
 * <p>That crash also hits the rest of a batch, and the process's other threads. So a suspect that has been counted is
 * <em>isolated</em>: its consumer gets no other message meanwhile, and its queue and connection no other suspect. The
 * {@link IsolationTurn} extends that to the counted suspects of the client's other shards and connections.
 *
 * <p>An application that settles only complete batches would wait for ever, so after a timeout it gets further
 * messages. The other counted suspects are <em>set aside</em> meanwhile, so the isolated one has new companions each
 * time. If those do not suffice, the counted ones follow too, the lower counts sooner.
 *
 * <p>Nothing of this is journaled. After a restart, the next crash names the suspects again.
 */
public final class CrashSuspects {
    /** The first crash leaves all suspects with a count of 1. */
    private static final int ISOLATED_COUNT = 2;

    /** The longest time for which an isolation holds up a consumer. */
    private static final long TIMEOUT_MS = 5_000;

    /** A counted suspect waits for its own isolation twice as long with each count, up to so many times. */
    private static final int MAX_DOUBLINGS = 6;

    /** The messages that are set aside return together at this interval. */
    private static final long ASIDE_MS = 200;

    /** Earlier suspects wait so long for the {@link #leadNumber}, which may have left the queue. */
    private static final long LEAD_MS = 1_000;

    private final IsolatedDelivery isolated = new IsolatedDelivery();
    private final List<TrackedConsumer> deferred = new ArrayList<>();

    /** Since when each consumer has been waiting for a message that it gets once it has settled its others. */
    private final Map<TrackedConsumer, Long> unsettledSinceMs = new IdentityHashMap<>();

    /** The consumers that have let the timeout pass once, and are not kept waiting again. */
    private final Set<TrackedConsumer> batching = new HashSet<>();

    /** The suspects are the redeliveries up to this number. */
    private long lastNumber;

    /**
     * The suspect that begins the next batch. If it alone crashes the application, that clears the messages before it.
     */
    private long leadNumber;

    private boolean isLeadAwaited;
    private boolean isLeadRepeated;
    private long leadSinceMs;
    private long maxAsideMs;
    private long asideUntilMs;

    /** After an isolation, the next suspect should get the uncounted companions, so they wait for its return. */
    private long pausedUntilMs;

    /** The decision about a consumer's next message. */
    public enum Admission {
        DELIVER,
        /** The consumer accepts no message until that may have changed. */
        WAIT,
        /** The caller delays the message until {@link #setAsideUntilMs}, and later ones pass it. */
        SET_ASIDE
    }

    /** Limits for how long later messages may pass a suspect. With 0, the queue keeps its order. */
    public void setMaxAsideMs(long limitMs) {
        maxAsideMs = limitMs;
    }

    /**
     * Notes a crash with a counted suspect in work, and lets the last message of that batch begin the next one.
     *
     * @return false if the order of the batch cannot be varied, or this message has ended the previous one too
     */
    public boolean leadNextBatchWith(long messageNumber) {
        isLeadRepeated = messageNumber == leadNumber;
        leadNumber = messageNumber;
        isLeadAwaited = true;
        leadSinceMs = 0;
        return maxAsideMs > 0 && !isLeadRepeated;
    }

    /** Adds a message that a lost consumer had in flight. */
    public void add(long messageNumber) {
        lastNumber = Math.max(lastNumber, messageNumber);
    }

    private boolean isSuspect(long number, int deliveryCount) {
        return number <= lastNumber && deliveryCount > 0;
    }

    public boolean needsIsolation(long number, int deliveryCount) {
        return isSuspect(number, deliveryCount) && deliveryCount >= ISOLATED_COUNT;
    }

    public Admission admit(TrackedConsumer consumer, long number, int deliveryCount, long nowMs) {
        if (!consumer.demand().isRecallable()) {
            boolean mustWait = mustSettleFirst(consumer, false, nowMs)
                    || isSuspect(number, deliveryCount) && holdsUp(isolated, consumer, nowMs);
            return mustWait ? defer(consumer) : Admission.DELIVER;
        } else if (!isSuspect(number, deliveryCount)) {
            return mustSettleFirst(consumer, false, nowMs) || isPaused(nowMs) ? defer(consumer) : Admission.DELIVER;
        } else if (!consumer.demand().hasDemand()) {
            consumer.demand().allow(0);
            return Admission.WAIT;
        } else if (yieldsToLead(number, nowMs)) {
            return Admission.SET_ASIDE;
        } else if (mustSettleFirst(consumer, needsIsolation(number, deliveryCount), nowMs)
                || holdsUp(isolated, consumer, nowMs)
                || holdsUp(consumer.isolationTurn().delivery(), consumer, nowMs)) {
            return defer(consumer);
        } else if (needsIsolation(number, deliveryCount)) {
            return admitCounted(consumer, number, deliveryCount, nowMs);
        }
        return isPaused(nowMs) ? defer(consumer) : Admission.DELIVER;
    }

    /** The pause allows for a late timer, and ends early when the next isolation begins. */
    private boolean isPaused(long nowMs) {
        return Math.abs(nowMs - pausedUntilMs) <= ASIDE_MS;
    }

    private Admission admitCounted(TrackedConsumer consumer, long number, int deliveryCount, long nowMs) {
        IsolationTurn turn = consumer.isolationTurn();
        // The order of its group keeps such a lead from beginning the batch, and it has waited in vain before.
        long asideMs = isLeadRepeated && number == leadNumber && isolated.holder() == consumer
                ? 0
                : Math.min(maxAsideMs, TIMEOUT_MS << Math.min(deliveryCount - 1, MAX_DOUBLINGS));
        if (isolated.lasts(nowMs, asideMs) || turn.delivery().lasts(nowMs, asideMs)) {
            return Admission.SET_ASIDE;
        }
        turn.request(nowMs, this::retryDeferred);
        if (turn.isAwaited(nowMs, TIMEOUT_MS)) {
            return defer(consumer);
        }
        return turn.isAwaited(nowMs, asideMs) ? Admission.SET_ASIDE : Admission.DELIVER;
    }

    private boolean yieldsToLead(long number, long nowMs) {
        if (!isLeadAwaited || number >= leadNumber) {
            return false;
        }
        leadSinceMs = leadSinceMs == 0 ? nowMs : leadSinceMs;
        return Math.abs(nowMs - leadSinceMs) < Math.min(LEAD_MS, maxAsideMs);
    }

    public long setAsideUntilMs(long nowMs) {
        if (asideUntilMs <= nowMs || asideUntilMs > nowMs + ASIDE_MS) {
            asideUntilMs = nowMs + ASIDE_MS;
        }
        return asideUntilMs;
    }

    private static boolean holdsUp(IsolatedDelivery delivery, TrackedConsumer consumer, long nowMs) {
        return delivery.lasts(nowMs, TIMEOUT_MS) && delivery.holder() != consumer;
    }

    private Admission defer(TrackedConsumer consumer) {
        consumer.setDeferred(true);
        deferred.add(consumer);
        return Admission.WAIT;
    }

    private boolean mustSettleFirst(TrackedConsumer consumer, boolean needsIsolation, long nowMs) {
        if (needsIsolation ? consumer.inFlightCount() == 0 : isolated.holder() != consumer) {
            return false;
        } else if (Math.abs(nowMs - unsettledSinceMs.computeIfAbsent(consumer, any -> nowMs)) >= TIMEOUT_MS) {
            batching.add(consumer);
        }
        return !batching.contains(consumer);
    }

    public void onSettled(TrackedConsumer consumer) {
        if (consumer.inFlightCount() == 0) {
            unsettledSinceMs.remove(consumer);
        }
        if (isolated.endIfSettled()) {
            pausedUntilMs = asideUntilMs;
        }
        if (consumer.isolationTurn().delivery().endIfSettled()) {
            consumer.isolationTurn().endIfUnused();
        }
        retryDeferred();
    }

    /** Called just before a run that begins with this message. Returns whether the run must have no other. */
    public boolean beforeDelivery(TrackedConsumer consumer, long number, int deliveryCount, long nowMs) {
        if (consumer.demand().isRecallable() && isSuspect(number, deliveryCount)) {
            consumer.deliverNextSingly();
        } else if (consumer.demand().isRecallable() && isolated.holder() == consumer) {
            // A prefetch would take the companions of the next suspects.
            consumer.demand().allow(1);
            return true;
        }
        if (needsIsolation(number, deliveryCount)) {
            isolated.begin(consumer, nowMs);
            consumer.isolationTurn().delivery().begin(consumer, nowMs);
            isLeadAwaited &= number != leadNumber;
            pausedUntilMs = 0;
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
