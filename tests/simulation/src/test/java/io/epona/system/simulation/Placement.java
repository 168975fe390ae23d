package io.epona.system.simulation;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Where the destinations are for gateways, which serve only those that are whole on their own shard. */
final class Placement {
    static final int NO_SHARD = -1;

    private final Map<Source, Integer> shards = new EnumMap<>(Source.class);
    private final Set<Source> moving = EnumSet.noneOf(Source.class);
    private final Set<Target> movable = EnumSet.noneOf(Target.class);
    private final Set<Target> needingKeys = EnumSet.noneOf(Target.class);
    private final Set<String> moved = new HashSet<>();

    /** Notes that the destination may get other shards during the trial, which pauses its senders. */
    void setMovable(Target target) {
        movable.add(target);
    }

    boolean isMovable(Target target) {
        return movable.contains(target);
    }

    /** Called before a move that the applications may notice. */
    void onMove(String destinations) {
        moved.add(destinations.replaceFirst("(\\w+)://", "/$1/"));
    }

    boolean mayHaveMoved(Source source) {
        return moved.contains(source.address());
    }

    /**
     * Notes that the destination's backlog must change shards without a consumer, which a message without a group or id
     * cannot.
     */
    void setNeedsKeys(Target target) {
        needingKeys.add(target);
    }

    boolean needsKeys(Target target) {
        return needingKeys.contains(target);
    }

    /** Notes that the destination moves whole during the trial, so that its clients may be at the wrong shard. */
    void setMovesWhole(Target target) {
        moving.addAll(target.sources());
    }

    boolean movesWhole(Source source) {
        return moving.contains(source);
    }

    /** @param holders the shards that have the destination, until a move has ended */
    void set(Target target, List<Integer> holders) {
        target.sources().forEach(source -> shards.put(source, holders.size() == 1 ? holders.getFirst() : NO_SHARD));
    }

    /** Returns {@link #NO_SHARD} if it is partitioned, or may become so. */
    int shardOf(Source source) {
        return shards.getOrDefault(source, 0);
    }

    int shardOf(Target target) {
        return shardOf(target.sources().getFirst());
    }
}
