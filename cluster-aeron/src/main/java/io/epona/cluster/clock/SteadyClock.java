package io.epona.cluster.clock;

import io.aeron.cluster.service.ClusterClock;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * The wall clock at its creation, advanced by the monotonic clock. Aeron times heartbeats and elections by the wall clock
 * otherwise, so a step back would suspend them for as long, and a step forward would end every timeout. Thread-safe.
 */
public final class SteadyClock implements ClusterClock, EpochClock {
    private final long originNs = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - System.nanoTime();

    @Override
    public long time() {
        return TimeUnit.NANOSECONDS.toMillis(originNs + System.nanoTime());
    }
}
