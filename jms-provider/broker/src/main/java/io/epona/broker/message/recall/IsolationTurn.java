package io.epona.broker.message.recall;

/**
 * A connection's one {@linkplain CrashSuspects isolated} delivery, and the permission for it. A recallable client
 * grants that to one of its process's connections and shards at a time, until the socket ends. Event loop only.
 */
public final class IsolationTurn {
    /** A client that has not responded by then has given the turn to another connection. */
    private static final long RESPONSE_MS = 1_000;

    private final Client client;
    private State state = State.NONE;
    private long requestedMs;
    private Runnable onGrant;
    /** Null unless an isolated delivery is in flight. */
    private TrackedConsumer holder;

    private long deliveryId;
    private long deliveredMs;

    private enum State {
        NONE,
        REQUESTED,
        GRANTED
    }

    /** Sends a {@code RequestIsolation}. */
    @FunctionalInterface
    public interface Client {
        void requestIsolation(boolean hasEnded);
    }

    public IsolationTurn(Client client) {
        this.client = client;
    }

    /** Called just before the isolated delivery. */
    void begin(TrackedConsumer receiver, long nowMs) {
        holder = receiver;
        deliveryId = receiver.lastDeliveryId() + 1;
        deliveredMs = nowMs;
    }

    public void onMoved(TrackedConsumer from, long id, TrackedConsumer to, long newId) {
        if (holder == from && deliveryId == id) {
            holder = to;
            deliveryId = newId;
        }
    }

    /** Ends the turn if the isolated delivery has been settled or requeued. */
    void onSettled() {
        if (holder != null && !holder.hasAnyInFlight(deliveryId, deliveryId)) {
            holder = null;
            endIfUnused();
        }
    }

    TrackedConsumer holder() {
        return holder;
    }

    boolean isYoungerThan(long ageMs, long nowMs) {
        return Math.abs(nowMs - deliveredMs) < ageMs;
    }

    /** Whether a consumer has no delivery but the isolated one, and its process no other isolated one. */
    public boolean isAloneWith(TrackedConsumer consumer) {
        return holder == consumer && isGranted() && consumer.inFlightCount() == 1;
    }

    /** Whether the client works on an isolated message, of this connection or another. */
    boolean isTaken(long nowMs) {
        return holder != null || state == State.REQUESTED && !isExpected(nowMs);
    }

    boolean isGranted() {
        return state == State.GRANTED;
    }

    /** Asks for the turn unless that has been done. The task runs when it is granted. */
    void request(long nowMs, Runnable task) {
        if (state == State.NONE) {
            state = State.REQUESTED;
            requestedMs = nowMs;
            onGrant = task;
            client.requestIsolation(false);
        }
    }

    /** Whether the grant may be on its way. */
    public boolean isExpected(long nowMs) {
        return state == State.REQUESTED && Math.abs(nowMs - requestedMs) < RESPONSE_MS;
    }

    /** Returns false for a grant that was not requested. */
    public boolean onGranted() {
        if (state != State.REQUESTED) {
            return false;
        }
        state = State.GRANTED;
        onGrant.run();
        onGrant = null;
        return true;
    }

    /** Gives the turn back, unless its delivery is in flight. */
    public void endIfUnused() {
        if (isGranted() && holder == null) {
            state = State.NONE;
            client.requestIsolation(true);
        }
    }

    public void onNewSocket() {
        state = State.NONE;
        onGrant = null;
    }
}
