package io.epona.perf.isolation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

/** The disturbances beside which a bystander is measured. */
public enum IsolationRow {
    FULL_QUEUE,
    CATCH_UP,
    LARGE_MESSAGE,
    LARGE_FAN_OUT,
    SLOW_SUBSCRIBER,
    QUOTA_FLOOD;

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

    /**
     * The settings that the broker must have for this row.
     *
     * @param directory takes the files that they name
     */
    public Map<String, String> brokerSettings(Path directory) throws IOException {
        return switch (this) {
            case FULL_QUEUE -> FullQueueDisturbance.BROKER_SETTINGS;
            case QUOTA_FLOOD -> QuotaFloodDisturbance.brokerSettings(directory);
            default -> Map.of();
        };
    }

    /**
     * Whether the broker needs users. Such a row gets a broker of its own, so that the others measure the default
     * settings.
     */
    public boolean needsUsers() {
        return this == QUOTA_FLOOD;
    }

    Disturbance newDisturbance(double durationS) {
        return switch (this) {
            case FULL_QUEUE -> new FullQueueDisturbance();
            case CATCH_UP -> new CatchUpDisturbance(durationS);
            case LARGE_MESSAGE -> new LargeMessageDisturbance();
            case LARGE_FAN_OUT -> new LargeFanOutDisturbance();
            case SLOW_SUBSCRIBER -> new SlowSubscriberDisturbance();
            case QUOTA_FLOOD -> new QuotaFloodDisturbance();
        };
    }
}
