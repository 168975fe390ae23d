package io.epona.system.fault;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Prints what a test does with the time of day, by which it can be found in the nodes' logs. */
public final class FaultLogClock {
    private FaultLogClock() {}

    public static void print(String line) {
        System.out.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line);
    }
}
