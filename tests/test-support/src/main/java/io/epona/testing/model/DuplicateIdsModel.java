package io.epona.testing.model;

import io.epona.testing.driver.ModelMessage;

/** The duplicate windows of all destinations, and the limit on their total. */
final class DuplicateIdsModel {
    /** Beyond the limit, the windows are cut until this fraction of it is free. */
    private static final int ROOM_PARTS = 64;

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
        String id = message.properties().properties().get(policy.text("duplicateIdKey"));
        if (id == null || message.destination().isTemporary()) {
            return true;
        }
        // The id of a routed copy counts only among those from the same source.
        String scoped = message.properties().routedFrom() + " " + id;
        if (destination.duplicateIds.contains(scoped)) {
            return false;
        }
        destination.duplicateIds.add(scoped);
        if (!message.isPersistent()) {
            destination.volatileIds.add(scoped);
        }
        destination.trimDuplicateIds(policy.number("duplicateWindow"));
        if (total() > limit) {
            cutLongest();
        }
        return true;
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
