/**
 * Activation of message-driven beans, and delivery to them. Not public API.
 *
 * <p>Each bean has one {@link io.epona.ra.inbound.MdbEndpointActivation}, which connects, retries, and opens the
 * sessions.
 *
 * <p>Start with {@link io.epona.ra.inbound.MdbEndpointActivation} and {@code MdbDeliverySession}.
 */
package io.epona.ra.inbound;
