/**
 * Carries STOMP's bytes over TCP or WebSocket (RFC 6455). Start with {@link io.epona.stomp.transport.ClientTransport}.
 *
 * <p>Netty's WebSocket codec is not used, because it buffers whole frames where the gateway's budget cannot see them.
 */
package io.epona.stomp.transport;
