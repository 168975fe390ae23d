/**
 * The sharding model that clients and brokers share. Start with {@link io.epona.protocol.shard.ShardMap}, which lists
 * the shards and the rules that place destinations on them.
 */
package io.epona.protocol.shard;
