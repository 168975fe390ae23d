package io.epona.jms.shard;

import io.epona.jms.link.ResumableConnection;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A shard map with the links to its shards.
 *
 * @param map null for a broker without shards
 */
record Topology(ShardMap map, SortedMap<Integer, ResumableConnection> links, Map<Integer, FirstAttempt> firstAttempts) {
    /** The topology of a broker without shards, or of one whose map has yet to arrive. */
    static Topology of(ResumableConnection link) {
        return new Topology(null, new TreeMap<>(Map.of(0, link)), Map.of());
    }

    /** See {@link ShardRule#home}. */
    int homeOf(String destination, boolean isQueue) {
        return map == null ? 0 : map.ruleFor(destination, isQueue).home();
    }
}
