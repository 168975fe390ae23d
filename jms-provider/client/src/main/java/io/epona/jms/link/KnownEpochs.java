package io.epona.jms.link;

import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardPromotion;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The latest site epochs that a client runtime has seen. A connection factory could not keep them, since the resource
 * adapter creates one for each connection. They are kept per URI, so that a copy of a site that was promoted for a
 * drill does not supersede the original. Thread-safe.
 */
final class KnownEpochs {
    private final Map<Key, AnnouncedEpoch> epochs = new ConcurrentHashMap<>();

    /** For each shard, the highest {@link AnnouncedEpoch#forcedMs} of a primary that a promotion has replaced. */
    private final Map<Key, Long> replaced = new ConcurrentHashMap<>();

    private final Set<SiteTracker> trackers = Collections.synchronizedSet(new LinkedHashSet<>());

    private record Key(String entryAddress, long deploymentId) {}

    void add(String entryAddress, AnnouncedEpoch epoch) {
        if (epoch.deploymentId() != 0) {
            epochs.merge(
                    new Key(entryAddress, epoch.deploymentId()),
                    epoch,
                    (known, added) -> known.isBefore(added) ? added : known);
        }
    }

    /**
     * Records the primaries that a promotion of shards has replaced, and makes all connections leave them before it
     * returns. Event loop only.
     */
    void add(String entryAddress, ShardPromotion promotion) {
        boolean isNew = false;
        for (ShardCut.Part part : promotion.cut().parts()) {
            if (!isReplaced(entryAddress, part.deploymentId(), part.forcedMs())) {
                replaced.put(new Key(entryAddress, part.deploymentId()), part.forcedMs());
                isNew = true;
            }
        }
        if (isNew) {
            List.copyOf(trackers).forEach(tracker -> tracker.leaveIfReplaced(promotion));
        }
    }

    boolean isReplaced(String entryAddress, long deploymentId, long forcedMs) {
        return forcedMs <= replaced.getOrDefault(new Key(entryAddress, deploymentId), -1L);
    }

    void register(SiteTracker tracker) {
        trackers.add(tracker);
    }

    void deregister(SiteTracker tracker) {
        trackers.remove(tracker);
    }

    /** The latest known epoch of the same deployment, or the given one if none is known. */
    AnnouncedEpoch latest(String entryAddress, AnnouncedEpoch epoch) {
        return epochs.getOrDefault(new Key(entryAddress, epoch.deploymentId()), epoch);
    }
}
