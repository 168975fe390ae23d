package io.epona.gateway;

import io.epona.gateway.core.CoreError;

/** The protocol that is spoken on one {@link GatewaySocket}. Event loop only. */
public interface ProtocolHandler {
    /**
     * The connection has ended: writes the protocol's last frame. The socket is flushed and closed afterwards, and
     * nothing more is read. Called once, also if the client has gone.
     *
     * @param error null after an orderly close
     */
    void onEnded(CoreError error);

    /** The socket takes writes again, after {@link GatewaySocket#isWritable} was false. */
    void onWritable();

    /** Writes what the protocol has batched, just before the socket is flushed. */
    default void beforeFlush() {}

    /** Whether the client has messages to acknowledge, and may close its socket right after doing so. */
    default boolean awaitsAcknowledgements() {
        return false;
    }

    /** The memory of the input that is not a whole message yet. */
    long partialInputBytes();

    /** The memory of the frames that the protocol keeps until the core has responded. */
    default long queuedInputBytes() {
        return 0;
    }

    /** The memory of the messages that are polled, and not yet wholly written to the channel. */
    default long pendingOutputBytes() {
        return 0;
    }

    /** The estimated memory of subscriptions, links, transactions and unsettled deliveries. */
    long stateBytes();

    /** Whether the protocol has so much unprocessed input that no more should be read. */
    default boolean isCongested() {
        return false;
    }

    /**
     * Nothing more will be read. The protocol processes the frames that it has, and then closes the
     * {@link GatewaySocket}.
     *
     * @param error null if the client has closed or reset its socket
     */
    void onInputEnded(CoreError error);
}
