package io.epona.demo;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A producer's intended send times. They are evenly spaced even if it falls behind, so that latency counts from when a
 * send was due (no coordinated omission). Confined to one thread.
 */
final class DemoSendPacer {
    private static final long MAX_PARK_NS = 50_000_000;

    private final long intervalNs;
    private long dueNs = System.nanoTime();

    /** @param intervalNs 0: each send is due at once */
    DemoSendPacer(long intervalNs) {
        this.intervalNs = intervalNs;
    }

    /**
     * Waits until the next send is due.
     *
     * @return the time at which it was due
     */
    long awaitNext(BooleanSupplier isRunning) {
        if (intervalNs == 0) {
            return System.nanoTime();
        }
        long now = System.nanoTime();
        while (now - dueNs < 0 && isRunning.getAsBoolean()) {
            LockSupport.parkNanos(Math.min(dueNs - now, MAX_PARK_NS));
            now = System.nanoTime();
        }
        long due = dueNs;
        dueNs += intervalNs;
        return due;
    }
}
