package io.epona.jms.receive;

import io.epona.jms.session.BrokerWaits;
import io.epona.jms.session.SessionLock;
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
    private BrokerWaits sampledWaits;
    private long waitedNs;

    /**
     * Returns the milliseconds since the first sample that has found the consumer in its present state, without the time in which
     * the application has waited for a broker.
     *
     * @param calls how often the session has called a listener so far
     */
    long sample(ConsumerDeliveryTracker deliveries, long calls, SessionLock lock) {
        long nowNs = lock.nowNs();
        BrokerWaits waits = lock.receiverWaits();
        long totalNs = waits == null ? 0 : waits.totalNs(nowNs);
        // The receiving thread may have passed its session on to another one.
        sinceNs += lock.isSendWaiting() ? nowNs - sampledNs : waits == sampledWaits ? totalNs - waitedNs : 0;
        sampledWaits = waits;
        waitedNs = totalNs;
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
