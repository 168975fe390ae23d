package io.epona.jms.xa;

import io.epona.jms.session.SessionLock;
import java.util.concurrent.TimeUnit;

/**
 * Gives an upper bound on the time since its creation. It reads the monotonic clock and the wall clock, because the
 * first stands still while a machine is suspended and the second can be set back.
 */
final class RequestAgeClock {
    private final SessionLock clocks;
    private final long startNs;
    private final long startMs;

    RequestAgeClock(SessionLock clocks) {
        this.clocks = clocks;
        this.startNs = clocks.nowNs();
        this.startMs = clocks.unixTimeMs();
    }

    long ageMs() {
        long monotonicMs = TimeUnit.NANOSECONDS.toMillis(clocks.nowNs() - startNs);
        return Math.max(monotonicMs, clocks.unixTimeMs() - startMs);
    }
}
