package io.epona.broker.message.recall;

/** The latest delivery of a repeated {@linkplain CrashSuspects suspect} from one queue, or to one connection. */
public final class IsolatedDelivery {
    private TrackedConsumer consumer;
    private long deliveryId;
    private long sinceMs;
    private boolean hadTurn;

    /** Called just before the delivery. A further one to the same batch does not extend the isolation. */
    void begin(TrackedConsumer receiver, long nowMs) {
        sinceMs = holder() == receiver ? sinceMs : nowMs;
        consumer = receiver;
        deliveryId = receiver.lastDeliveryId() + 1;
        hadTurn = receiver.isolationTurn().isGranted();
    }

    public void onMoved(TrackedConsumer from, long id, TrackedConsumer to, long newId) {
        if (consumer == from && deliveryId == id) {
            consumer = to;
            deliveryId = newId;
        }
    }

    /** The consumer that has yet to settle it; null if there is none. */
    TrackedConsumer holder() {
        return consumer != null && consumer.hasAnyInFlight(deliveryId, deliveryId) ? consumer : null;
    }

    /** Returns true once after the delivery has been settled or requeued. */
    boolean endIfSettled() {
        boolean hasEnded = consumer != null && holder() == null;
        consumer = hasEnded ? null : consumer;
        return hasEnded;
    }

    /** Whether a consumer has this delivery and no other, and got it in its connection's {@link IsolationTurn}. */
    public boolean isAloneWith(TrackedConsumer receiver) {
        return holder() == receiver && hadTurn && receiver.inFlightCount() == 1;
    }

    /** Whether it is in flight, and younger than the timeout. */
    boolean lasts(long nowMs, long timeoutMs) {
        return holder() != null && Math.abs(nowMs - sinceMs) < timeoutMs;
    }
}
