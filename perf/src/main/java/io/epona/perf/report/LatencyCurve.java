package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.LatencySecond;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The latencies of one provider, from one or more measurements.
 *
 * @param deliveries the end-to-end latencies; empty for the floor, which has only sends
 * @param measurements the seconds of each measurement, in order
 */
public record LatencyCurve(String name, Histogram sends, Histogram deliveries, List<List<LatencySecond>> measurements) {
    private static final int DIGITS = 3;

    /** Returns a curve without latencies. */
    public static LatencyCurve empty(String name) {
        return new LatencyCurve(name, new Histogram(DIGITS), new Histogram(DIGITS), new ArrayList<>());
    }

    /** Pools the latencies of a measurement with those of the earlier ones, and returns this curve. */
    public LatencyCurve add(BenchmarkResult result) {
        sends.add(result.sends().histogram());
        deliveries.add(result.deliveries().histogram());
        if (!result.seconds().isEmpty()) {
            measurements.add(result.seconds());
        }
        return this;
    }
}
