package io.epona.testing.model;

import io.epona.testing.driver.DestinationAddress;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ScheduleSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The schedules, and when each is due next. */
public final class SchedulesModel {
    private final TopologyModel topology;
    private final Map<ScheduleSpec, Long> nextDueMs = new LinkedHashMap<>();

    SchedulesModel(TopologyModel topology) {
        this.topology = topology;
    }

    public List<ScheduleSpec> all() {
        return List.copyOf(nextDueMs.keySet());
    }

    public void add(ScheduleSpec schedule) {
        nextDueMs.put(schedule, (topology.nowMs / ScheduleSpec.PERIOD_MS + 1) * ScheduleSpec.PERIOD_MS);
    }

    public void remove(ScheduleSpec schedule) {
        nextDueMs.remove(schedule);
    }

    /** Whether one waits for its destination. */
    boolean isAnyPostponed() {
        return nextDueMs.values().stream().anyMatch(dueMs -> dueMs <= topology.nowMs);
    }

    /** Sends one message for each schedule that is due, unless its destination keeps it out; whether there was any. */
    boolean fire() {
        boolean hasFired = false;
        if (topology.isDiskFull) {
            return false;
        }
        for (Map.Entry<ScheduleSpec, Long> entry : nextDueMs.entrySet()) {
            ScheduleSpec schedule = entry.getKey();
            DestinationAddress destination = schedule.destination();
            long dueMs = entry.getValue();
            if (dueMs <= topology.nowMs && topology.use(destination) != null && !topology.isClosed(destination)) {
                ModelMessage message = new ModelMessage(
                        schedule.name() + "@" + dueMs,
                        destination,
                        true,
                        ModelMessage.DEFAULT_PRIORITY,
                        0,
                        0,
                        schedule.labels(),
                        schedule.body());
                topology.unordered.addAll(topology.publish(MessageArrival.of(message), null));
                entry.setValue(dueMs + ScheduleSpec.PERIOD_MS);
                hasFired = true;
            }
        }
        return hasFired;
    }
}
