package io.epona.perf.report;

import io.epona.perf.result.LatencySecond;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Plots the longest latency of each second, so that a pause is a peak at the time at which it ended. The measurements
 * of a curve follow each other, without the warm-ups between them.
 */
public final class LatencyTimePlot {
    private static final long SECOND_MS = 1_000;
    private static final int MAX_MARKS = 10;
    private static final long[] MARK_STEPS_S = {1, 2, 5, 10, 30, 60, 120, 300, 600, 1_800, 3_600};

    private LatencyTimePlot() {}

    /**
     * Returns an SVG image. Its caption says when each curve had its longest latency, for a search in logs.
     *
     * @param caption further sentences below the plot
     */
    public static String svg(List<LatencyCurve> curves, List<String> caption) {
        List<String> lines = new ArrayList<>();
        curves.forEach(curve -> secondsOf(curve)
                .max(Comparator.comparingLong(LatencyTimePlot::longestNs))
                .ifPresent(worst -> lines.add(curve.name() + ": the longest latency, "
                        + NumberFormat.ms(longestNs(worst))
                        + " ms, ended at about "
                        + Instant.ofEpochMilli(worst.endMs()).truncatedTo(ChronoUnit.SECONDS) + ".")));
        lines.addAll(caption);
        LongStream latencies = curves.stream()
                .flatMap(LatencyTimePlot::secondsOf)
                .flatMapToLong(second -> LongStream.of(second.sendMaxNs(), second.endToEndMaxNs()));
        LatencyChart chart =
                new LatencyChart("Longest latency of each second", "seconds of measurement", latencies, curves, lines);
        long lengthMs = curves.stream()
                .mapToLong(curve -> curve.measurements().stream()
                        .mapToLong(LatencyTimePlot::lengthMs)
                        .sum())
                .reduce(SECOND_MS, Math::max);
        long stepS = LongStream.of(MARK_STEPS_S)
                .filter(step -> step * MAX_MARKS * SECOND_MS >= lengthMs)
                .findFirst()
                .orElse(lengthMs / SECOND_MS / MAX_MARKS);
        for (long second = 0; second * SECOND_MS <= lengthMs; second += stepS) {
            chart.mark((double) second * SECOND_MS / lengthMs, Long.toString(second));
        }
        for (int i = 0; i < curves.size(); i++) {
            long startMs = 0;
            for (List<LatencySecond> seconds : curves.get(i).measurements()) {
                chart.draw(i, false, points(seconds, LatencySecond::sendMaxNs, startMs, lengthMs));
                chart.draw(i, true, points(seconds, LatencySecond::endToEndMaxNs, startMs, lengthMs));
                startMs += lengthMs(seconds);
            }
        }
        return chart.end();
    }

    private static Stream<LatencySecond> secondsOf(LatencyCurve curve) {
        return curve.measurements().stream().flatMap(List::stream);
    }

    private static long longestNs(LatencySecond second) {
        return Math.max(second.sendMaxNs(), second.endToEndMaxNs());
    }

    private static long lengthMs(List<LatencySecond> seconds) {
        return offsetMs(seconds, seconds.getLast());
    }

    /** The wall clock may have been set back during the measurement. */
    private static long offsetMs(List<LatencySecond> seconds, LatencySecond second) {
        return Math.max(0, second.endMs() - seconds.getFirst().endMs()) + SECOND_MS;
    }

    private static List<double[]> points(
            List<LatencySecond> seconds, ToLongFunction<LatencySecond> latencyNs, long startMs, long lengthMs) {
        return seconds.stream()
                .filter(second -> latencyNs.applyAsLong(second) > 0)
                .map(second -> new double[] {
                    (double) (startMs + offsetMs(seconds, second)) / lengthMs, latencyNs.applyAsLong(second)
                })
                .toList();
    }
}
