package io.epona.perf.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Makes a thread's timed waits precise. Linux lets them overshoot by 50 µs to save power, which would add to every
 * open-loop latency of every provider.
 */
public final class TimedWaitPrecision {
    private static final Path SELF = Path.of("/proc/thread-self");

    private TimedWaitPrecision() {}

    /** Sets the calling thread's timer slack to one microsecond. Does nothing except on Linux. */
    public static void minimise() {
        try {
            String thread = Files.readSymbolicLink(SELF).getFileName().toString();
            Files.writeString(Path.of("/proc", thread, "timerslack_ns"), "1000");
        } catch (IOException | UnsupportedOperationException _) {
            // Waits are then less precise, which affects both sides of a comparison equally.
        }
    }
}
