/**
 * The size of a destination's backlog, and the indexes by which limits and last-value keys evict messages. Start at
 * {@link io.epona.broker.destination.backlog.DestinationBacklog}. Event loop only.
 */
package io.epona.broker.destination.backlog;
