/**
 * Adds, moves, drains, reconciles and cuts shards, as a client of all of them. Entry types:
 * {@link io.epona.jms.placement.ShardChanges} for a command, and {@link io.epona.jms.placement.ShardSupervisor} for a
 * broker's own part. This is not a public API.
 */
package io.epona.jms.placement;
