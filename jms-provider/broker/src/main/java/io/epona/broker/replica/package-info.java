/**
 * Internal: applications should not use this package. Its classes are public for the cluster module.
 *
 * <p>Subsystem: replication of the broker's journal. The leader serves clients, and followers apply its committed
 * batches and take over on failover. Start at {@link io.epona.broker.replica.LeaderFollowerStateMachine}; the consensus
 * itself is in the cluster module.
 */
package io.epona.broker.replica;
