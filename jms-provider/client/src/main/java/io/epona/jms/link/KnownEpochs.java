package io.epona.jms.link;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The latest site epochs that a runtime has seen. They are not a factory's, since the resource adapter creates one for each connection.
 * They count per URI, so that a copy of a site that was promoted for a drill does not supersede the original. Thread-safe.
 */
final class KnownEpochs {
    private final Map<Key, AnnouncedEpoch> epochs = new ConcurrentHashMap<>();

    private record Key(String entryAddress, long deploymentId) {}

    void add(String entryAddress, AnnouncedEpoch epoch) {
        if (epoch.deploymentId() != 0) {
            epochs.merge(
                    new Key(entryAddress, epoch.deploymentId()),
                    epoch,
                    (known, added) -> known.isBefore(added) ? added : known);
        }
    }

    /** The latest known epoch of the same deployment, or the given one if none is known. */
    AnnouncedEpoch latest(String entryAddress, AnnouncedEpoch epoch) {
        return epochs.getOrDefault(new Key(entryAddress, epoch.deploymentId()), epoch);
    }
}
