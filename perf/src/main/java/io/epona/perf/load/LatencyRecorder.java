package io.epona.perf.load;

import io.epona.perf.load.BenchmarkProgressListener.Stage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Records the send and end-to-end latencies of a measurement, both from each message's intended send time. Only
 * messages whose intended send time is in the measured interval count. Any thread may record; only one may take
 * histograms.
 *
 * <p>The JIT compiles only paths that it has seen, and a new path causes a deoptimization that stalls the threads. So
 * no code here may run for the first time when the measured interval starts: warm-up messages are recorded too, the
 * choice of histogram is branch-free, and histograms never resize.
 */
final class LatencyRecorder {
    private final Series sends = new Series();
    private final Series deliveries = new Series();
    private final Timeline timeline;

    LatencyRecorder(Timeline timeline) {
        this.timeline = timeline;
    }

    void confirmed(long intendedNs, long nowNs) {
        sends.recorders[kind(intendedNs)].recordValue(latency(intendedNs, nowNs));
    }

    void received(long intendedNs, long nowNs) {
        deliveries.recorders[kind(intendedNs)].recordValue(latency(intendedNs, nowNs));
    }

    /** Records messages that were due, but are never confirmed, with the time that they have waited. */
    void abandoned(long intendedNs, long nowNs, long sendCount, long deliveryCount) {
        sends.recorders[kind(intendedNs)].recordValueWithCount(latency(intendedNs, nowNs), sendCount);
        if (deliveryCount > 0) {
            deliveries.recorders[kind(intendedNs)].recordValueWithCount(latency(intendedNs, nowNs), deliveryCount);
        }
    }

    private int kind(long intendedNs) {
        long signOfOthers = intendedNs - timeline.measuredNs() | timeline.endNs() - 1 - intendedNs;
        return (int) (signOfOthers >>> Long.SIZE - 1);
    }

    private static long latency(long intendedNs, long nowNs) {
        return Math.max(0, Math.min(Series.LONGEST_NS, nowNs - intendedNs));
    }

    /**
     * Returns the latencies recorded since the last call. The histogram is valid until the next call.
     *
     * @param stage selects the uncounted messages during warm-up, and the counted ones afterwards
     */
    Histogram takeSends(Stage stage) {
        return sends.take(stage);
    }

    /** As {@link #takeSends}. */
    Histogram takeDeliveries(Stage stage) {
        return deliveries.take(stage);
    }

    /** Forgets the counted latencies, because the measured interval starts anew. */
    void discardCounted() {
        for (Series series : List.of(sends, deliveries)) {
            series.take(Stage.MEASURING);
            series.totals[Series.COUNTED].reset();
        }
    }

    /** All counted send latencies taken so far. */
    Histogram allSends() {
        return sends.totals[Series.COUNTED];
    }

    /** All counted end-to-end latencies taken so far. */
    Histogram allDeliveries() {
        return deliveries.totals[Series.COUNTED];
    }

    private static final class Series {
        private static final int DIGITS = 3;
        private static final long LONGEST_NS = TimeUnit.HOURS.toNanos(1);
        /** Array indexes for counted messages and for all others. */
        private static final int COUNTED = 0;

        private static final int OTHERS = 1;

        private final Recorder[] recorders = {new Recorder(LONGEST_NS, DIGITS), new Recorder(LONGEST_NS, DIGITS)};
        private final Histogram[] totals = {new Histogram(LONGEST_NS, DIGITS), new Histogram(LONGEST_NS, DIGITS)};
        private final Histogram[] recycled = new Histogram[2];
        /**
         * A plain copy is faster to read than a recorder's histogram, so it takes less CPU from the measured threads.
         */
        private final Histogram taken = new Histogram(LONGEST_NS, DIGITS);

        private Histogram take(Stage stage) {
            int kind = stage == Stage.WARM_UP ? OTHERS : COUNTED;
            recycled[kind] = recorders[kind].getIntervalHistogram(recycled[kind]);
            BenchmarkProgressListener.giveWay();
            taken.reset();
            taken.add(recycled[kind]);
            taken.setStartTimeStamp(recycled[kind].getStartTimeStamp());
            taken.setEndTimeStamp(recycled[kind].getEndTimeStamp());
            BenchmarkProgressListener.giveWay();
            totals[kind].add(taken);
            return taken;
        }
    }
}
