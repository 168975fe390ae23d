package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.LatencySummary;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * A rate or latency figure that can be read from any result.
 *
 * @param name the display name, including the unit
 * @param isRate whether higher is better
 * @param value reads the figure, in messages per second or nanoseconds; 0 if the result has none
 */
public record BenchmarkMetric(String name, boolean isRate, ToDoubleFunction<BenchmarkResult> value) {
    /** All metrics that a comparison shows. */
    public static List<BenchmarkMetric> all() {
        return Stream.of(
                        Stream.of(
                                new BenchmarkMetric(
                                        "sent/s", true, r -> r.rates().sentPerS()),
                                new BenchmarkMetric(
                                        "received/s", true, r -> r.rates().receivedPerS()),
                                new BenchmarkMetric(
                                        "drained/s", true, r -> r.rates().drainedPerS())),
                        latencies("send", BenchmarkResult::sends),
                        latencies("end to end", BenchmarkResult::deliveries))
                .flatMap(metrics -> metrics)
                .toList();
    }

    private static Stream<BenchmarkMetric> latencies(String name, Function<BenchmarkResult, LatencySummary> of) {
        return Stream.of(
                new BenchmarkMetric(name + " p50, ms", false, r -> of.apply(r).p50Ns()),
                new BenchmarkMetric(name + " p90, ms", false, r -> of.apply(r).p90Ns()),
                new BenchmarkMetric(name + " p99, ms", false, r -> of.apply(r).p99Ns()),
                new BenchmarkMetric(name + " p99.9, ms", false, r -> of.apply(r).p999Ns()),
                new BenchmarkMetric(name + " max, ms", false, r -> of.apply(r).maxNs()));
    }

    /** Formats this metric of a result for a table. */
    public String text(BenchmarkResult result) {
        return text(value.applyAsDouble(result));
    }

    /** Formats a value of this metric for a table. */
    public String text(double figure) {
        return isRate ? BenchmarkNumberFormat.rate(figure) : BenchmarkNumberFormat.ms(figure);
    }

    /** The ratio to the baseline's value; not finite if the baseline has none. */
    public double ratio(BenchmarkResult result, BenchmarkResult baseline) {
        return value.applyAsDouble(result) / value.applyAsDouble(baseline);
    }
}
