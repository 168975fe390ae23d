package io.epona.testing.model;

import io.epona.testing.driver.ModelDestinationName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One incarnation of a queue or topic: one that is deleted and created again is another. */
public final class ModelDestination {
    final ModelDestinationName address;
    final Map<String, String> properties = new TreeMap<>();
    /** Null for a topic. */
    final ModelQueue queue;
    /** The persistent messages that have arrived. */
    final List<ModelMessageArrival> history = new ArrayList<>();

    /** The client that a temporary destination belongs to. */
    int owner = -1;
    /** From which {@link ModelMessageArrival#order} on the broker must still have its history. */
    long retainedFromOrder = Long.MAX_VALUE;
    /** When that began. */
    long retainedSinceMs;

    ModelDestination(ModelDestinationName address) {
        this.address = address;
        queue = address.isTopic() ? null : new ModelQueue(address, null, 0);
    }

    public ModelDestinationName address() {
        return address;
    }

    public int owner() {
        return owner;
    }

    public Map<String, String> properties() {
        return Map.copyOf(properties);
    }
}
