/**
 * Replication of the broker's journal: the leader serves clients, and followers apply its committed batches and take
 * over on failover.
 */
package io.epona.broker.replica;
