package io.epona.jms.xa;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Gives an upper bound on the time since its creation. It reads the monotonic clock and the wall clock, because the
 * first stands still while a machine is suspended and the second can be set back.
 */
final class RequestAgeClock {
    private final LongSupplier monotonicNs;
    private final long startNs;
    private final long startMs = System.currentTimeMillis();

    RequestAgeClock(LongSupplier monotonicNs) {
        this.monotonicNs = monotonicNs;
        this.startNs = monotonicNs.getAsLong();
    }

    long ageMs() {
        long monotonicMs = TimeUnit.NANOSECONDS.toMillis(monotonicNs.getAsLong() - startNs);
        return Math.max(monotonicMs, System.currentTimeMillis() - startMs);
    }
}
