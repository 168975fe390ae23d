package io.epona.cluster.clock;

import io.epona.shaded.io.aeron.cluster.service.ClusterClock;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The wall clock at its creation, advanced by the monotonic clock. Aeron times heartbeats and elections by the wall
 * clock otherwise, so a step back would suspend them for as long, and a step forward would end every timeout.
 * Thread-safe.
 */
public final class SteadyClock implements ClusterClock, EpochClock, NanoClock {
    private final NanoClock monotonic;
    private final long originNs;

    /** The system's. */
    public SteadyClock() {
        this(System::nanoTime, System.currentTimeMillis());
    }

    public SteadyClock(NanoClock monotonic, long nowMs) {
        this.monotonic = monotonic;
        originNs = TimeUnit.MILLISECONDS.toNanos(nowMs) - monotonic.nanoTime();
    }

    @Override
    public long time() {
        return TimeUnit.NANOSECONDS.toMillis(originNs + nanoTime());
    }

    @Override
    public long nanoTime() {
        return monotonic.nanoTime();
    }
}
