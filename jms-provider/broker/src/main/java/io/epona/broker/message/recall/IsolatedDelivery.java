package io.epona.broker.message.recall;

/** The latest delivery of a repeated {@linkplain CrashSuspects suspect} from one queue, or to one connection. */
public final class IsolatedDelivery {
    /** The longest time for which it holds up another delivery. */
    static final long TIMEOUT_MS = 5_000;

    private TrackedConsumer consumer;
    private long deliveryId;
    private long sinceMs;

    /** Called just before the delivery. */
    public void begin(TrackedConsumer receiver, long nowMs) {
        consumer = receiver;
        deliveryId = receiver.lastDeliveryId() + 1;
        sinceMs = nowMs;
    }

    public void onMoved(TrackedConsumer from, long id, TrackedConsumer to, long newId) {
        if (consumer == from && deliveryId == id) {
            consumer = to;
            deliveryId = newId;
        }
    }

    /** The consumer that has yet to settle it; null if there is none. */
    TrackedConsumer holder() {
        if (consumer != null && !consumer.hasAnyInFlight(deliveryId, deliveryId)) {
            consumer = null;
        }
        return consumer;
    }

    public boolean holdsUp(TrackedConsumer other, long nowMs) {
        return holder() != null && consumer != other && Math.abs(nowMs - sinceMs) < TIMEOUT_MS;
    }
}
