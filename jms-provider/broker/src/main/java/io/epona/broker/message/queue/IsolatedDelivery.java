package io.epona.broker.message.queue;

/** The latest delivery of a repeated {@linkplain CrashSuspects suspect} from one queue, or to one connection. */
public final class IsolatedDelivery {
    /** The longest time for which it holds up another delivery. */
    static final long TIMEOUT_MS = 5_000;

    private QueueConsumer consumer;
    private long deliveryId;
    private long sinceMs;

    /** Called just before the delivery. */
    void begin(QueueConsumer receiver, long nowMs) {
        consumer = receiver;
        deliveryId = receiver.lastDeliveryId() + 1;
        sinceMs = nowMs;
    }

    void onMoved(QueueConsumer from, long id, QueueConsumer to, long newId) {
        if (consumer == from && deliveryId == id) {
            consumer = to;
            deliveryId = newId;
        }
    }

    /** The consumer that has yet to settle it; null if there is none. */
    QueueConsumer holder() {
        if (consumer != null && !consumer.hasAnyInFlight(deliveryId, deliveryId)) {
            consumer = null;
        }
        return consumer;
    }

    boolean holdsUp(QueueConsumer other, long nowMs) {
        return holder() != null && consumer != other && Math.abs(nowMs - sinceMs) < TIMEOUT_MS;
    }
}
