package io.epona.perf.load;

import java.util.concurrent.TimeUnit;

/**
 * The phases of a measurement, in {@link System#nanoTime} units. They lie in the far future until the warm-up has ended
 * or has a fixed length. Set by the measurement's thread, and read by any.
 */
final class Timeline {
    private static final long FAR_NS = TimeUnit.DAYS.toNanos(365);

    private volatile long scheduledNs = System.nanoTime() + FAR_NS;
    private volatile long measuredNs = scheduledNs;
    private volatile long endNs = scheduledNs;

    void set(long scheduled, long measured, long end) {
        // A thread that sees one phase begin must see the times of the later ones.
        endNs = end;
        measuredNs = measured;
        scheduledNs = scheduled;
    }

    /** When an open loop changes from its warm-up pace to the schedule that is measured. */
    long scheduledNs() {
        return scheduledNs;
    }

    /** When the measured interval starts. */
    long measuredNs() {
        return measuredNs;
    }

    /** When the measured interval ends, and producers stop. */
    long endNs() {
        return endNs;
    }
}
