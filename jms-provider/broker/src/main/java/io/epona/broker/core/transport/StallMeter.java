package io.epona.broker.core.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the longest recent duty cycle, from its first frame or task to its end. Responses wait for that long. It
 * needs no timer, and a reading resets nothing, so that several monitors can share it. Event loop only.
 */
final class StallMeter {
    private static final long PERIOD_NS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanoTime;
    private boolean isInCycle;
    private long cycleStartNs;
    private long period;
    private long lastNs;
    private long longestNs;
    private long previousLongestNs;

    StallMeter(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Called before any work that the end of a cycle will follow. */
    void onWork() {
        if (!isInCycle) {
            isInCycle = true;
            cycleStartNs = nanoTime.getAsLong();
        }
    }

    void onCycleEnded() {
        long nowNs = nanoTime.getAsLong();
        advanceTo(nowNs);
        lastNs = nowNs - cycleStartNs;
        longestNs = Math.max(longestNs, lastNs);
        isInCycle = false;
    }

    /** The duration of the cycle that has ended last. */
    long lastNs() {
        return lastNs;
    }

    /** The longest cycle that has ended in this minute or the previous one. */
    long longestNs() {
        advanceTo(nanoTime.getAsLong());
        return Math.max(longestNs, previousLongestNs);
    }

    private void advanceTo(long nowNs) {
        long current = Math.floorDiv(nowNs, PERIOD_NS);
        if (current != period) {
            previousLongestNs = current == period + 1 ? longestNs : 0;
            longestNs = 0;
            period = current;
        }
    }
}
