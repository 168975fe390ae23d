package io.epona.testing.driver;

/** A schedule that is due every full minute. */
public record ScheduleSpec(
        String name, DestinationAddress destination, ModelMessageProperties labels, SeededBody body) {
    public static final String CRON = "* * * * *";
    public static final long PERIOD_MS = 60_000;
}
