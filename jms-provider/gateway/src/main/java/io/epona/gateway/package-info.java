/**
 * The sockets of a gateway, whatever its protocol: TLS, handshake deadlines, heartbeats, backpressure and the memory
 * budget. Start with {@link io.epona.gateway.GatewayServer}.
 */
package io.epona.gateway;
