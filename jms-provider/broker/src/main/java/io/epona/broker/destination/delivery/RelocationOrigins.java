package io.epona.broker.destination.delivery;

import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The original positions of the relocated records that are not durable yet. Such a message stays deliverable, since its
 * original is kept until the copy is synced. If it were hidden like a new one, lower priorities would overtake it.
 * Event loop only.
 */
public final class RelocationOrigins {
    /** Bounded by the backlog of writes at which compaction pauses. */
    private final NavigableMap<Long, Long> originByCopy = new TreeMap<>();

    void add(long copy, long origin) {
        originByCopy.merge(copy, origin, Math::max);
    }

    /** The position that a record was copied from; its own, if it is no such copy. */
    long originOf(long position) {
        return originByCopy.isEmpty() ? position : originByCopy.getOrDefault(position, position);
    }

    void onDurable(long durablePosition) {
        if (!originByCopy.isEmpty()) {
            originByCopy.headMap(durablePosition).clear();
        }
    }
}
