/**
 * The command {@code epona shards}.
 *
 * <p>Start with {@link io.epona.server.shard.ShardsCommand}.
 */
package io.epona.server.shard;
