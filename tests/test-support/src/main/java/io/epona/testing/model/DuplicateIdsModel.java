package io.epona.testing.model;

import io.epona.testing.driver.ModelMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The duplicate windows of all destinations, and the limit on their total. */
final class DuplicateIdsModel {
    /** Beyond the limit, the windows are cut until this fraction of it is free. */
    private static final int ROOM_PARTS = 64;

    /** Marks the id of a non-persistent message, which makes only non-persistent repeats duplicates. */
    private static final String NON_PERSISTENT = "non-persistent ";

    private final DestinationTopologyModel topology;
    private final int limit;

    DuplicateIdsModel(DestinationTopologyModel topology, int limit) {
        this.topology = topology;
        this.limit = limit;
    }

    /** Remembers the id of a message, if its destination checks one. Returns false for a duplicate. */
    boolean add(ModelMessage message) {
        ModelDestination destination = topology.find(message.destination());
        ModelDestinationPolicy policy = topology.policy(message.destination());
        String scoped = scopedId(message);
        if (scoped == null) {
            return true;
        }
        String stored = message.isPersistent() ? scoped : NON_PERSISTENT + scoped;
        if (destination.duplicateIds.contains(scoped) || destination.duplicateIds.contains(stored)) {
            return false;
        }
        destination.duplicateIds.add(stored);
        if (!message.isPersistent()) {
            destination.volatileIds.add(stored);
        }
        destination.trimDuplicateIds(policy.number("duplicateWindow"));
        if (total() > limit) {
            cutLongest();
        }
        return true;
    }

    /** Returns null if the message is not checked. */
    private String scopedId(ModelMessage message) {
        String key = topology.policy(message.destination()).text("duplicateIdKey");
        String id = message.properties().properties().get(key);
        if (id == null || message.destination().isTemporary()) {
            return null;
        }
        // The id of a routed copy counts only among those from the same source.
        return message.properties().routedFrom() + " " + id;
    }

    /** Whether a message has the id of a non-persistent one in its destination's window, or earlier in the list. */
    boolean repeatsVolatileId(List<ModelMessage> messages) {
        Set<String> added = new HashSet<>();
        for (ModelMessage message : messages) {
            ModelDestination destination = topology.find(message.destination());
            String id = scopedId(message);
            String entry = message.destination() + " " + id;
            if (added.contains(entry) || destination != null && destination.volatileIds.contains(NON_PERSISTENT + id)) {
                return true;
            } else if (id != null && !message.isPersistent()) {
                added.add(entry);
            }
        }
        return false;
    }

    private void cutLongest() {
        for (int length = limit; length > 0 && total() > limit - limit / ROOM_PARTS; length--) {
            for (ModelDestination destination : topology.destinations.values()) {
                destination.trimDuplicateIds(length);
            }
        }
    }

    private int total() {
        return topology.destinations.values().stream()
                .mapToInt(destination -> destination.duplicateIds.size())
                .sum();
    }
}
