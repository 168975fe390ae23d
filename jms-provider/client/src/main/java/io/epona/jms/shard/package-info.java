/**
 * Spreads a JMS connection over the shards of a deployment; a broker without shards counts as shard 0. Start with
 * {@link io.epona.jms.shard.ShardedConnection}, which has one link per shard, and
 * {@link io.epona.jms.shard.ShardedSession}, which routes sends. A consumer attaches to all shards, so no message is
 * stranded.
 */
package io.epona.jms.shard;
