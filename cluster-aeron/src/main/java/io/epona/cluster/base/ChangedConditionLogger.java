package io.epona.cluster.base;

import java.util.concurrent.TimeUnit;

/** Logs a repeatedly observed condition only when it changes. Thread-safe. */
public final class ChangedConditionLogger {
    /** Alternating conditions are logged at most this often. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

    private String told = "";
    private long toldNs;

    /** Whether the condition differs from the one that was logged last. */
    public synchronized boolean isDue(String state) {
        long nowNs = System.nanoTime();
        if (state.equals(told) || !told.isEmpty() && nowNs - toldNs < PAUSE_NS) {
            return false;
        }
        told = state;
        toldNs = nowNs;
        return true;
    }

    /** Ends the condition, so that the next one is logged at once, even if it is the same. */
    public synchronized void end() {
        told = "";
    }
}
