/**
 * Subsystem: destinations and dispatch. Event loop only.
 *
 * <p>This package holds the queues, topics and subscriptions by name; start at
 * {@link io.epona.broker.destination.DestinationRegistry}.
 *
 * <ul>
 *   <li>{@code policy} resolves a destination's settings, and {@code backlog} measures it against its limits.
 *   <li>{@code flow} decides when a producer waits.
 *   <li>{@code delivery} takes a message from the send to its removal.
 *   <li>{@code schedule} sends messages by cron expressions.
 * </ul>
 */
package io.epona.broker.destination;
