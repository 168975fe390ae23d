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

    boolean hasPassed() {
        return remainingNs() <= 0;
    }
}
