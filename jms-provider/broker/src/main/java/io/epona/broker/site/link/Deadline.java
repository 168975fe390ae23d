package io.epona.broker.site.link;

import java.util.concurrent.TimeUnit;

/** The end of a wait, by {@link System#nanoTime}. */
record Deadline(long endNs) {
    static Deadline in(long durationMs) {
        return new Deadline(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs));
    }

    long remainingNs() {
        return endNs - System.nanoTime();
    }

    /** Leaves half of the remaining time for a later step. */
    Deadline halfway() {
        return new Deadline(endNs - remainingNs() / 2);
    }

    boolean hasPassed() {
        return remainingNs() <= 0;
    }
}
