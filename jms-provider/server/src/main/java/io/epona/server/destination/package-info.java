/**
 * {@code epona destinations}: queues, topics and their properties.
 *
 * <p>Start with {@link io.epona.server.destination.DestinationsCommand}.
 */
package io.epona.server.destination;
