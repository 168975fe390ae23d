package io.epona.testing.model;

import io.epona.testing.driver.ObservedDelivery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The copies of a source, arranged so that checking a delivery does not scan them all. It is valid while nothing
 * happens to the source except deliveries.
 */
final class ModelQueueIndex {
    /** In the order of delivery. */
    final Set<ModelMessageCopy> ready = new LinkedHashSet<>();
    /** The consumers that hold any copy; null stands for prepared branches. */
    final Set<ModelConsumer> holders = new LinkedHashSet<>();

    private final Map<String, List<ModelMessageCopy>> readyById = new HashMap<>();
    private final Map<String, Map<Object, ModelMessageCopy>> unsettledByGroup = new HashMap<>();

    ModelQueueIndex(ModelQueue source) {
        for (ModelMessageCopy copy : source.inDeliveryOrder()) {
            if (copy.state == ModelMessageCopy.State.READY) {
                ready.add(copy);
                readyById
                        .computeIfAbsent(copy.message().id(), id -> new ArrayList<>())
                        .add(copy);
            } else if (copy.state != ModelMessageCopy.State.DELAYED) {
                addUnsettled(copy);
            }
        }
    }

    private void addUnsettled(ModelMessageCopy copy) {
        if (copy.isInFlight()) {
            holders.add(copy.holder);
        }
        unsettledByGroup
                .computeIfAbsent(copy.message().properties().group(), group -> new LinkedHashMap<>())
                .put(copy.holder == null ? copy : copy.holder, copy);
    }

    /** The ready copy that a delivery is of; null if there is none. */
    ModelMessageCopy find(ObservedDelivery delivery) {
        ModelMessageCopy found = null;
        for (ModelMessageCopy copy : readyById.getOrDefault(delivery.id(), List.of())) {
            if (copy.matches(delivery)) {
                if (copy.allowsCount(delivery.count())) {
                    return copy;
                }
                found = found == null ? copy : found;
            }
        }
        return found;
    }

    /** The copies of a group that are locked or wait for redelivery, and one for each consumer that holds any. */
    Iterable<ModelMessageCopy> unsettled(String group) {
        return unsettledByGroup.getOrDefault(group, Map.of()).values();
    }

    void onDelivered(ModelMessageCopy copy) {
        ready.remove(copy);
        readyById.get(copy.message().id()).remove(copy);
        addUnsettled(copy);
    }
}
