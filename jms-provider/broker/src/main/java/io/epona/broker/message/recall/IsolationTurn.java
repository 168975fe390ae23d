package io.epona.broker.message.recall;

/**
 * A connection's permission to deliver an isolated {@linkplain CrashSuspects suspect}. A client process grants it to
 * one of its connections and shards at a time, and it ends with the socket. Event loop only.
 */
public final class IsolationTurn {
    /** A client that has not responded by then has given the turn to another connection. */
    private static final long RESPONSE_MS = 1_000;

    private final IsolatedDelivery delivery = new IsolatedDelivery();
    private final Client client;
    private State state = State.NONE;
    private long requestedMs;
    private Runnable onGrant;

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

    /** The latest isolated delivery to the connection. */
    public IsolatedDelivery delivery() {
        return delivery;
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

    /** Whether a request is open, and younger than the timeout. */
    boolean isAwaited(long nowMs, long timeoutMs) {
        return state == State.REQUESTED && Math.abs(nowMs - requestedMs) < timeoutMs;
    }

    /** Whether the grant may be on its way. */
    public boolean isExpected(long nowMs) {
        return isAwaited(nowMs, RESPONSE_MS);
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
        if (isGranted() && delivery.holder() == null) {
            state = State.NONE;
            client.requestIsolation(true);
        }
    }

    public void onNewSocket() {
        state = State.NONE;
        onGrant = null;
    }
}
