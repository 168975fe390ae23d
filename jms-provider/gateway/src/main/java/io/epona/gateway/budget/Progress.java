package io.epona.gateway.budget;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Measures for how long a peer has failed to move bytes in one direction. */
final class Progress {
    /** Less is no progress, so that heartbeats or a trickle cannot hold memory for ever. */
    static final int MIN_BYTES = 8 * 1024;

    private final LongSupplier clockNs;
    private boolean isDue;
    private long position;
    private long sinceNs;

    Progress(LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    /** @param isNowDue whether the gateway waits for the peer, and does nothing to hold it up */
    void update(boolean isNowDue, long newPosition) {
        if (isNowDue && (!isDue || newPosition - position >= MIN_BYTES)) {
            position = newPosition;
            sinceNs = clockNs.getAsLong();
        }
        isDue = isNowDue;
    }

    long stalledMs() {
        return isDue ? TimeUnit.NANOSECONDS.toMillis(clockNs.getAsLong() - sinceNs) : 0;
    }
}
