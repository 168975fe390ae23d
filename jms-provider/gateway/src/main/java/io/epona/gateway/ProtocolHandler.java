package io.epona.gateway;

import io.epona.gateway.core.CoreError;

/** The protocol that is spoken on one {@link GatewaySocket}. Event loop only. */
public interface ProtocolHandler {
    /**
     * The connection has ended: writes the protocol's last frame. The socket is flushed and closed afterwards, and
     * nothing more is read. Called once, also if the client has gone.
     *
     * @param error null after {@link GatewaySocket#close}
     */
    void onEnded(CoreError error);

    /** The socket takes writes again, after {@link GatewaySocket#isWritable} was false. */
    void onWritable();

    /** Writes what the protocol has batched, just before the socket is flushed. */
    default void beforeFlush() {}

    /** The heap and direct memory in which the protocol holds this client's input and state, in bytes. */
    long heldBytes();

    /** Whether the protocol has so much unprocessed input that no more should be read. */
    default boolean isCongested() {
        return false;
    }

    /** The client has closed its socket. The protocol closes the {@link GatewaySocket} once it has processed its input. */
    void onInputEnded();
}
