package io.epona.testing.model;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelScheduleSpec;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The schedules, and when each is due next. */
public final class SchedulesModel {
    private final DestinationTopologyModel topology;
    private final Map<ModelScheduleSpec, Long> nextDueMs = new LinkedHashMap<>();

    /**
     * The closed destination for which a postponed schedule waits. Like a blocked send, it is not routed again
     * meanwhile.
     */
    private final Map<ModelScheduleSpec, Wait> waits = new HashMap<>();

    private long addedLength;

    private record Wait(ModelDestination target, int propertyChanges) {}

    SchedulesModel(DestinationTopologyModel topology) {
        this.topology = topology;
    }

    public List<ModelScheduleSpec> all() {
        return List.copyOf(nextDueMs.keySet());
    }

    /** The size of the bodies of all schedules so far. Compaction counts a deleted one until it drops its last copy. */
    public long addedLength() {
        return addedLength;
    }

    public void add(ModelScheduleSpec schedule) {
        addedLength += schedule.body().length();
        nextDueMs.put(schedule, (topology.nowMs / ModelScheduleSpec.PERIOD_MS + 1) * ModelScheduleSpec.PERIOD_MS);
    }

    public void remove(ModelScheduleSpec schedule) {
        nextDueMs.remove(schedule);
        waits.remove(schedule);
    }

    void onRestart() {
        waits.clear();
    }

    /** Whether one waits for its destination. */
    boolean isAnyPostponed() {
        return nextDueMs.values().stream().anyMatch(dueMs -> dueMs <= topology.nowMs);
    }

    /**
     * Whether a postponed schedule reaches a non-durable subscription. After a restart, its message may be sent before
     * or after the client has subscribed again.
     */
    public boolean racesWithResume() {
        return nextDueMs.entrySet().stream()
                .filter(entry -> entry.getValue() <= topology.nowMs)
                .flatMap(entry -> topology.routes().reachable(entry.getKey().destination()).stream())
                .anyMatch(target ->
                        topology.sources().stream().anyMatch(source -> !source.isDurable() && source.covers(target)));
    }

    /** Sends one message for each schedule that is due, unless its destination keeps it out; whether there was any. */
    boolean fire() {
        boolean hasFired = false;
        if (topology.isDiskFull) {
            return false;
        }
        for (Map.Entry<ModelScheduleSpec, Long> entry : nextDueMs.entrySet()) {
            ModelScheduleSpec schedule = entry.getKey();
            ModelDestinationName destination = schedule.destination();
            long dueMs = entry.getValue();
            ModelMessage message = new ModelMessage(
                    schedule.name() + "@" + dueMs,
                    destination,
                    true,
                    ModelMessage.DEFAULT_PRIORITY,
                    0,
                    0,
                    schedule.properties(),
                    schedule.body());
            if (dueMs <= topology.nowMs && !isWaiting(schedule) && isAdmitted(schedule, message)) {
                for (ModelMessage copy : topology.routes().copiesOf(message)) {
                    topology.unordered.addAll(topology.publish(ModelMessageArrival.of(copy), null));
                }
                entry.setValue(dueMs + ModelScheduleSpec.PERIOD_MS);
                hasFired = true;
            }
        }
        return hasFired;
    }

    private boolean isWaiting(ModelScheduleSpec schedule) {
        Wait wait = waits.get(schedule);
        return wait != null
                && topology.find(wait.target().modelDestinationName) == wait.target()
                && wait.target().propertyChanges == wait.propertyChanges()
                && topology.isClosed(wait.target().modelDestinationName);
    }

    private boolean isAdmitted(ModelScheduleSpec schedule, ModelMessage message) {
        waits.remove(schedule);
        if (topology.use(message.destination()) == null) {
            return false;
        }
        topology.routes().copiesOf(message).stream()
                .map(ModelMessage::destination)
                .filter(topology::isClosed)
                .findFirst()
                .map(topology::find)
                .ifPresent(target -> waits.put(schedule, new Wait(target, target.propertyChanges)));
        return !waits.containsKey(schedule);
    }
}
