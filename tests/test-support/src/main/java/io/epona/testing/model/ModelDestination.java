package io.epona.testing.model;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelRoute;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** One incarnation of a queue or topic: one that is deleted and created again is another. */
public final class ModelDestination {
    private static final int MAX_HEADERS_LENGTH = 4096;

    final ModelDestinationName modelDestinationName;
    final Map<String, String> properties = new TreeMap<>();

    /** Whether an administrator has created it. */
    boolean isDeclared;

    /** Whether a client has named it without a kind, which may declare a topic. */
    boolean isNamedWithoutKind;

    /** How often its properties were set. */
    int propertyChanges;

    /** By property key. */
    final SortedMap<String, ModelRoute> routes = new TreeMap<>();
    /** Null for a topic. */
    final ModelQueue queue;
    /** The persistent messages that have arrived. */
    final List<ModelMessageArrival> history = new ArrayList<>();
    /** Oldest first. An id that a restart has lost is null, and keeps its place in the window. */
    final List<String> duplicateIds = new ArrayList<>();
    /** The ids in the window that came with non-persistent messages. */
    final Set<String> volatileIds = new HashSet<>();

    /** The client that a temporary destination belongs to. */
    int owner = -1;
    /** From which {@link ModelMessageArrival#order} on the broker must still have its history. */
    long retainedFromOrder = Long.MAX_VALUE;
    /** When that began. */
    long retainedSinceMs;

    /**
     * The latest arrival time among the messages that later ones may have pushed beyond {@code retentionBytes}; 0 for
     * none.
     */
    long outgrownUntilMs;

    ModelDestination(ModelDestinationName modelDestinationName) {
        this.modelDestinationName = modelDestinationName;
        queue = modelDestinationName.isTopic() ? null : new ModelQueue(modelDestinationName, null, 0);
    }

    void trimDuplicateIds(long window) {
        duplicateIds.subList(0, (int) Math.max(0, duplicateIds.size() - window)).clear();
        volatileIds.retainAll(duplicateIds);
    }

    void loseVolatileIds() {
        duplicateIds.replaceAll(id -> volatileIds.remove(id) ? null : id);
    }

    /** Notes which messages need not be retained any more under a size limit, which is 0 for none. */
    void applyRetentionBytes(long limit) {
        long newer = 0;
        for (int i = history.size() - 1; i >= 0 && limit > 0; i--) {
            if (newer >= limit) {
                outgrownUntilMs = Math.max(outgrownUntilMs, history.get(i).timeMs);
            }
            newer += maxLength(history.get(i));
        }
    }

    /** An upper bound of a message's encoded size. */
    static long maxLength(ModelMessageArrival arrival) {
        return arrival.message.body().length() + MAX_HEADERS_LENGTH;
    }

    public ModelDestinationName modelDestinationName() {
        return modelDestinationName;
    }

    public int owner() {
        return owner;
    }

    public Map<String, String> properties() {
        return Map.copyOf(properties);
    }
}
