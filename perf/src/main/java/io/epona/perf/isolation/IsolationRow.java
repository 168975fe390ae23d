package io.epona.perf.isolation;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

/** The disturbances beside which a bystander is measured. */
public enum IsolationRow {
    FULL_QUEUE,
    CATCH_UP,
    LARGE_MESSAGE,
    LARGE_FAN_OUT,
    SLOW_SUBSCRIBER;

    /** @throws IllegalArgumentException if no row has this id */
    public static IsolationRow of(String id) {
        return Arrays.stream(values())
                .filter(row -> row.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such row: row=" + id + " known="
                        + String.join(
                                ",",
                                Arrays.stream(values()).map(IsolationRow::id).toList())));
    }

    /** The name on the command line and in results. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The settings that the broker must have for this row. */
    public Map<String, String> brokerSettings() {
        return this == FULL_QUEUE ? FullQueueDisturbance.BROKER_SETTINGS : Map.of();
    }

    Disturbance newDisturbance(double durationS) {
        return switch (this) {
            case FULL_QUEUE -> new FullQueueDisturbance();
            case CATCH_UP -> new CatchUpDisturbance(durationS);
            case LARGE_MESSAGE -> new LargeMessageDisturbance();
            case LARGE_FAN_OUT -> new LargeFanOutDisturbance();
            case SLOW_SUBSCRIBER -> new SlowSubscriberDisturbance();
        };
    }
}
