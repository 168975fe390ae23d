package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.LatencySummary;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A rate, latency or CPU figure that can be read from any result.
 *
 * @param name the display name, including the unit
 * @param isRate whether higher is better
 * @param value reads the figure, in the unit of its name; 0 if the result has none
 * @param isThin whether the figure is a percentile of too few latencies, which tables omit
 */
public record Metric(
        String name, boolean isRate, ToDoubleFunction<BenchmarkResult> value, Predicate<BenchmarkResult> isThin) {
    private static final double NS_PER_MS = 1e6;
    private static final double NS_PER_US = 1e3;

    /** A metric that is no percentile. */
    public Metric(String name, boolean isRate, ToDoubleFunction<BenchmarkResult> value) {
        this(name, isRate, value, _ -> false);
    }

    /** All metrics that a comparison shows. */
    public static List<Metric> all() {
        return Stream.of(
                        Stream.of(
                                new Metric("sent/s", true, r -> r.throughput().sentPerS()),
                                new Metric(
                                        "received/s", true, r -> r.throughput().receivedPerS()),
                                new Metric(
                                        "drained/s", true, r -> r.throughput().drainedPerS())),
                        latencies("send", BenchmarkResult::sends),
                        latencies("end to end", BenchmarkResult::deliveries),
                        latencies("quiet queue", BenchmarkResult::quietDeliveries),
                        Stream.of(
                                new Metric(
                                        "broker CPU per message, µs",
                                        false,
                                        r -> r.cpu().brokerNs() / NS_PER_US),
                                new Metric(
                                        "client CPU per message, µs",
                                        false,
                                        r -> r.cpu().clientNs() / NS_PER_US)))
                .flatMap(metrics -> metrics)
                .toList();
    }

    private static Stream<Metric> latencies(String name, Function<BenchmarkResult, LatencySummary> of) {
        return Stream.of(
                percentile(name, "50", of, LatencySummary::p50Ns),
                percentile(name, "90", of, LatencySummary::p90Ns),
                percentile(name, "99", of, LatencySummary::p99Ns),
                percentile(name, "99.9", of, LatencySummary::p999Ns),
                new Metric(name + " max, ms", false, r -> of.apply(r).maxNs() / NS_PER_MS));
    }

    private static Metric percentile(
            String name,
            String percentile,
            Function<BenchmarkResult, LatencySummary> of,
            ToLongFunction<LatencySummary> valueNs) {
        return new Metric(
                name + " p" + percentile + ", ms",
                false,
                result -> valueNs.applyAsLong(of.apply(result)) / NS_PER_MS,
                result -> !of.apply(result).hasPercentile(Double.parseDouble(percentile)));
    }

    /** Formats this metric of a result for a table. */
    public String text(BenchmarkResult result) {
        return text(shown(result));
    }

    /** Formats a value of this metric for a table. */
    public String text(double figure) {
        if (isRate) {
            return NumberFormat.rate(figure);
        }
        return figure == 0 ? "-" : NumberFormat.significant(figure);
    }

    /** The ratio to the baseline's value; not finite if either has no latency or CPU time. */
    public double ratio(BenchmarkResult result, BenchmarkResult baseline) {
        double figure = shown(result);
        return figure == 0 && !isRate ? Double.NaN : figure / shown(baseline);
    }

    private double shown(BenchmarkResult result) {
        return isThin.test(result) ? 0 : value.applyAsDouble(result);
    }
}
