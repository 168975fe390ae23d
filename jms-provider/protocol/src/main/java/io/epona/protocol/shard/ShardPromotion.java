package io.epona.protocol.shard;

import java.util.Set;

/**
 * A forced promotion of shards, which each of them announces. A client that reaches one thereby learns of all the
 * primaries that were replaced. Immutable.
 *
 * @param mapVersion the last version of the shard map that the promoted site is sure to have
 * @param cut has a part for each promoted shard
 */
public record ShardPromotion(long mapVersion, ShardCut cut) {
    /** Replaces no primary. */
    public static final ShardPromotion NONE = new ShardPromotion(0, ShardCut.NONE);

    /** Drops the cut's XA branches, which would not fit into a frame of the handshake. */
    public ShardPromotion {
        cut = new ShardCut(cut.shards(), cut.parts(), Set.of(), Set.of());
    }

    /** Whether it has replaced any primary. */
    public boolean exists() {
        return !cut.parts().isEmpty();
    }

    /**
     * Parses the text of {@link #toString}.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static ShardPromotion parse(String text) {
        String[] fields = text.split(";", 2);
        if (fields.length != 2) {
            throw new IllegalArgumentException("malformed promotion: length=" + text.length());
        }
        return new ShardPromotion(Long.parseLong(fields[0]), ShardCut.parse(fields[1]));
    }

    @Override
    public String toString() {
        return mapVersion + ";" + cut;
    }
}
