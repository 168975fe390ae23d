package io.epona.jms.receive;

import io.epona.jms.session.SessionLock;
import io.epona.jms.session.WorkTimer;

/**
 * Measures how long a consumer's application has kept one message unacknowledged or, if it has none, has left the
 * prefetch buffer alone. It compares samples, so it costs nothing per message, and never overestimates. Guarded by the
 * session lock.
 */
final class ConsumerStallTimer {
    private static final long NONE = 0;

    private final WorkTimer timer = new WorkTimer();
    private long deliveryId = NONE;
    private boolean isReceived;
    private long listenerCalls;

    /**
     * Returns the milliseconds since the first sample that has found the consumer in its present state, without the
     * time in which the application has waited for a broker.
     *
     * @param calls how often the session has called a listener so far
     */
    long sample(ConsumerDeliveryTracker deliveries, long calls, SessionLock lock) {
        // The receiving thread may have passed its session on to another one.
        timer.sample(lock.nowNs(), lock.receiverWaits(), lock.isSendWaiting());
        if (deliveries.hasUnacknowledged()) {
            if (!isReceived || !deliveries.isUnacknowledged(deliveryId)) {
                restart(deliveries.firstUnacknowledgedId(), true);
            }
        } else {
            long next = deliveries.hasPrefetched()
                    ? deliveries.firstPrefetched(1).get(0).id()
                    : NONE;
            // A listener may only be waiting for its turn behind the session's other listeners.
            if (next == NONE || next != deliveryId || calls != listenerCalls) {
                restart(next, false);
                listenerCalls = calls;
            }
        }
        return timer.elapsedMs();
    }

    private void restart(long newDeliveryId, boolean isNowReceived) {
        deliveryId = newDeliveryId;
        isReceived = isNowReceived;
        timer.restart();
    }
}
