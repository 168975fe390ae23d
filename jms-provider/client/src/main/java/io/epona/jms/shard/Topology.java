package io.epona.jms.shard;

import io.epona.jms.link.ResumableConnection;
import io.epona.protocol.shard.ShardMap;
import java.util.SortedMap;

/**
 * A shard map with the links to its shards.
 *
 * @param map null for a broker without shards
 */
record Topology(ShardMap map, SortedMap<Integer, ResumableConnection> links) {}
