package io.epona.protocol.shard;

import io.epona.protocol.Protocol;

/**
 * The name of a temporary destination says on which shard it is: {@code $temp.shard2.} begins one on shard 2, and any
 * other is on shard 0.
 */
public final class TemporaryNames {
    private static final String SHARD_PREFIX = Protocol.TEMPORARY_PREFIX + "shard";

    private TemporaryNames() {}

    /** The start of the names on a shard. */
    public static String prefix(int shard) {
        return shard == 0 ? Protocol.TEMPORARY_PREFIX : SHARD_PREFIX + shard + ".";
    }

    /** Returns the shard that a name begins with, or 0 if it names none of this set. */
    static int shardOf(String name, int shards) {
        if (name.startsWith(SHARD_PREFIX)) {
            for (int shard : ShardSets.list(shards)) {
                if (shard != 0 && name.startsWith(prefix(shard))) {
                    return shard;
                }
            }
        }
        return 0;
    }
}
