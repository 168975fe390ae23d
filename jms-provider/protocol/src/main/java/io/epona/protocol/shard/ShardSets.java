package io.epona.protocol.shard;

import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/** Sets of shards, as an {@code int} with one bit for each shard number. */
public final class ShardSets {
    private ShardSets() {}

    /** The set of one shard. */
    public static int of(int shard) {
        return 1 << shard;
    }

    /** The set of these shards. */
    public static int of(Collection<Integer> shards) {
        return shards.stream().mapToInt(ShardSets::of).reduce(0, (set, other) -> set | other);
    }

    /** Whether a set contains a shard. */
    public static boolean contains(int set, int shard) {
        return (set & of(shard)) != 0;
    }

    /** The lowest shard of a set that is not empty. Among those of a transaction, it is the coordinator. */
    public static int lowest(int set) {
        return Integer.numberOfTrailingZeros(set);
    }

    /** The shards of a set in ascending order. */
    public static List<Integer> list(int set) {
        return IntStream.range(0, Integer.SIZE)
                .filter(shard -> contains(set, shard))
                .boxed()
                .toList();
    }
}
