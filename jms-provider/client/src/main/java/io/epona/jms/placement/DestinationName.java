package io.epona.jms.placement;

import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;

/** A queue, topic or wildcard pattern that a report names. */
record DestinationName(String name, boolean isQueue) {
    private static final String SEPARATOR = "://";

    static DestinationName parse(String uri) {
        return new DestinationName(uri.substring(uri.indexOf(SEPARATOR) + SEPARATOR.length()), uri.startsWith("queue"));
    }

    boolean isTemporary() {
        return name.startsWith(Protocol.TEMPORARY_PREFIX);
    }

    int shardsIn(ShardMap map) {
        return map.shardsOf(name, isQueue);
    }

    ShardRule ruleIn(ShardMap map) {
        return map.ruleFor(name, isQueue);
    }
}
