/**
 * Decodes what clients send, and passes plain values to the session logic in {@code io.epona.broker.session}.
 *
 * <p>{@link io.epona.broker.core.inbound.ClientSocketHandler} handles one socket: its handshake, heartbeats and
 * protocol violations. {@link io.epona.broker.core.inbound.ClientRequestDecoder} decodes and dispatches the frames that
 * follow the handshake.
 */
package io.epona.broker.core.inbound;
