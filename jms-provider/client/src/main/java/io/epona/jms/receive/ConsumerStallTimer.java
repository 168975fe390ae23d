package io.epona.jms.receive;

import java.util.concurrent.TimeUnit;

/**
 * Measures how long a consumer's application has kept one message unacknowledged or, if it has none, has left the prefetch buffer alone. It
 * compares samples, so it costs nothing per message, and never overestimates. Guarded by the session lock.
 */
final class ConsumerStallTimer {
    private static final long NONE = 0;

    private long deliveryId = NONE;
    private boolean isReceived;
    private long listenerCalls;
    private long sinceNs;
    private long sampledNs;

    /**
     * Returns the milliseconds since the first sample that has found the consumer in its present state.
     *
     * @param calls how often the session has called a listener so far
     * @param isSendWaiting whether the application waits for the broker; then the time since the last sample does not count
     */
    long sample(ConsumerDeliveryTracker deliveries, long calls, boolean isSendWaiting, long nowNs) {
        if (isSendWaiting) {
            sinceNs += nowNs - sampledNs;
        }
        sampledNs = nowNs;
        if (deliveries.hasUnacknowledged()) {
            if (!isReceived || !deliveries.isUnacknowledged(deliveryId)) {
                restart(deliveries.firstUnacknowledgedId(), true, nowNs);
            }
        } else {
            long next = deliveries.hasPrefetched()
                    ? deliveries.firstPrefetched(1).get(0).id()
                    : NONE;
            // A listener may only be waiting for its turn behind the session's other listeners.
            if (next == NONE || next != deliveryId || calls != listenerCalls) {
                restart(next, false, nowNs);
                listenerCalls = calls;
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(nowNs - sinceNs);
    }

    private void restart(long newDeliveryId, boolean isNowReceived, long nowNs) {
        deliveryId = newDeliveryId;
        isReceived = isNowReceived;
        sinceNs = nowNs;
    }
}
