/**
 * Activation of message-driven beans, and delivery to them. Not public API.
 *
 * <p>Each bean has one {@link io.epona.ra.inbound.MdbEndpointActivation}, which connects, retries, and opens the sessions.
 */
package io.epona.ra.inbound;
