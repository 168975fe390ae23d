package io.epona.perf.load;

import io.epona.perf.load.BenchmarkProgressListener.Tick;
import io.epona.perf.machine.CpuMeter;
import io.epona.perf.result.WarmUpResult;
import io.epona.perf.workload.BenchmarkWorkload;
import java.util.concurrent.TimeUnit;

/**
 * Sets a measurement's timeline: at once if the warm-up has a fixed length, otherwise when the measurement is steady.
 * Not thread-safe.
 */
final class WarmUp {
    /** Lets all threads see the timeline before its first phase begins. */
    private static final long NOTICE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final BenchmarkWorkload workload;
    private final Timeline timeline;
    private final CpuMeter cpu;
    private final SteadyStateDetector detector = new SteadyStateDetector();
    private final long minNs;
    private final long maxNs;
    /** How long an open loop follows its schedule before the measured interval. */
    private final long settleNs;

    private long firstNs;
    private boolean isDecided;

    WarmUp(BenchmarkWorkload workload, Timeline timeline, CpuMeter cpu) {
        this.workload = workload;
        this.timeline = timeline;
        this.cpu = cpu;
        minNs = TimeUnit.MILLISECONDS.toNanos(workload.durations().warmupMs());
        maxNs = TimeUnit.MILLISECONDS.toNanos(workload.durations().maxWarmupMs());
        settleNs = workload.producerSettings().isOpenLoop() ? minNs / 2 : 0;
    }

    /** Whether an open loop starts at full speed. That takes consumers, and no fixed message count. */
    boolean startsFast() {
        return !workload.durations().isBacklog() && workload.durations().messageLimit() == 0;
    }

    /** @param first the time of the first message */
    void start(long first) {
        firstNs = first;
        if (minNs == maxNs) {
            measureFrom(first + minNs, startsFast() ? first + minNs - settleNs : first);
        }
    }

    /** Takes one second of the warm-up into account. */
    void onTick(Tick tick) {
        if (isDecided) {
            return;
        }
        detector.add(workload.durations().isBacklog() ? tick.sentPerS() : tick.receivedPerS(), cpu.compilerNs());
        long scheduledNs = System.nanoTime() + NOTICE_NS;
        long lengthNs = scheduledNs + settleNs - firstNs;
        if (lengthNs >= maxNs || lengthNs >= minNs && detector.isSteady()) {
            measureFrom(scheduledNs + settleNs, scheduledNs);
        }
    }

    private void measureFrom(long measuredNs, long scheduledNs) {
        isDecided = true;
        timeline.set(
                scheduledNs,
                measuredNs,
                measuredNs + TimeUnit.MILLISECONDS.toNanos(workload.durations().durationMs()));
    }

    /** Whether the warm-up may be extended, because its length is not fixed. */
    boolean isAdaptive() {
        return minNs != maxNs;
    }

    WarmUpResult result(double stealShare, double foreignShare) {
        long endNs = isDecided ? timeline.measuredNs() : System.nanoTime();
        return new WarmUpResult(
                (endNs - firstNs) / 1e9, isAdaptive() && !detector.isSteady(), stealShare, foreignShare);
    }
}
