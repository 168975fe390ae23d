package io.epona.perf.load;

import io.epona.perf.result.WarmUpResult;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Restarts a measured interval during which the hypervisor steals CPU time. Steal comes in bursts of seconds, and would
 * otherwise decide which provider wins a row. The decision never looks at the provider's figures. Not thread-safe.
 */
final class StealMonitor {
    /** How often {@link #check} should be called. */
    static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** After this long, the measured interval is completed whatever is stolen. */
    private static final long RETRY_LIMIT_NS = TimeUnit.SECONDS.toNanos(30);

    /** Lets an open loop catch up with its schedule. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Closer to the end, producers might stop before they see the new timeline. */
    private static final long END_MARGIN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Timeline timeline;
    private final LongSupplier stolenNs;
    private final boolean mayRestart;
    private boolean hasStarted;
    private long firstStartNs;
    private long stolenAtStartNs;
    private double share;

    /** @param stolenNs the steal time so far */
    StealMonitor(Timeline timeline, LongSupplier stolenNs, boolean mayRestart) {
        this.timeline = timeline;
        this.stolenNs = stolenNs;
        this.mayRestart = mayRestart;
    }

    /** Called whenever the measured interval starts. */
    void onStart(long nowNs) {
        firstStartNs = hasStarted ? firstStartNs : nowNs;
        hasStarted = true;
        stolenAtStartNs = stolenNs.getAsLong();
    }

    /** Whether a {@link #check} is worth the half millisecond of CPU time that it takes from the measured threads. */
    boolean isDue(long nowNs) {
        return mayRestart && nowNs - firstStartNs < RETRY_LIMIT_NS || nowNs - timeline.endNs() >= 0;
    }

    /** Called during the measured interval, and at its end. */
    void check(long nowNs) {
        long durationNs = timeline.endNs() - timeline.measuredNs();
        share = (double) (stolenNs.getAsLong() - stolenAtStartNs) / Math.max(1, durationNs);
        if (mayRestart
                && share > WarmUpResult.TOLERATED_STEAL
                && nowNs - firstStartNs < RETRY_LIMIT_NS
                && timeline.endNs() - nowNs > END_MARGIN_NS) {
            timeline.set(timeline.scheduledNs(), nowNs + SETTLE_NS, nowNs + SETTLE_NS + durationNs);
        }
    }

    /** The stolen share of the last measured interval's time. */
    double share() {
        return share;
    }
}
