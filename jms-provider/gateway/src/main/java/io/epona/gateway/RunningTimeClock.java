package io.epona.gateway;

import io.epona.gateway.budget.SocketBudget;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that leaves out long pauses of the gateway, in which no peer could make progress. It must be read
 * at every {@linkplain SocketBudget#TICK_MS tick}. Event loop only.
 */
final class RunningTimeClock {
    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(2 * SocketBudget.TICK_MS);

    private final LongSupplier sourceNs;
    private long readNs;
    private long runningNs;

    RunningTimeClock(LongSupplier sourceNs) {
        this.sourceNs = sourceNs;
        this.readNs = sourceNs.getAsLong();
    }

    long nowNs() {
        long nowNs = sourceNs.getAsLong();
        runningNs += Math.min(nowNs - readNs, MAX_STEP_NS);
        readNs = nowNs;
        return runningNs;
    }
}
