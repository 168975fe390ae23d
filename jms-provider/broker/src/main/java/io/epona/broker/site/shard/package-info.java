/**
 * The operator's side of changing the roles of all shards together. It keeps no state, so a command can be repeated
 * after an interruption. Start at {@link io.epona.broker.site.shard.ShardedSwitchover} or
 * {@link io.epona.broker.site.shard.ShardedPromotion}.
 */
package io.epona.broker.site.shard;
