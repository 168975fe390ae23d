/**
 * The service interface between a broker and its gateways for other protocols, neither of which depends on the other.
 * Start with {@link io.epona.protocol.gateway.GatewayProvider}.
 */
package io.epona.protocol.gateway;
