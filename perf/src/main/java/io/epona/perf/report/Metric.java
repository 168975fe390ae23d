package io.epona.perf.report;

import io.epona.perf.result.LatencySummary;
import io.epona.perf.result.RunResult;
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
public record Metric(String name, boolean isRate, ToDoubleFunction<RunResult> value) {
    /** All metrics that a comparison shows. */
    public static List<Metric> all() {
        return Stream.of(
                        Stream.of(
                                new Metric("sent/s", true, r -> r.rates().sentPerS()),
                                new Metric("received/s", true, r -> r.rates().receivedPerS()),
                                new Metric("drained/s", true, r -> r.rates().drainedPerS())),
                        latencies("send", RunResult::sends),
                        latencies("end to end", RunResult::deliveries))
                .flatMap(metrics -> metrics)
                .toList();
    }

    private static Stream<Metric> latencies(String name, Function<RunResult, LatencySummary> of) {
        return Stream.of(
                new Metric(name + " p50, ms", false, r -> of.apply(r).p50Ns()),
                new Metric(name + " p90, ms", false, r -> of.apply(r).p90Ns()),
                new Metric(name + " p99, ms", false, r -> of.apply(r).p99Ns()),
                new Metric(name + " p99.9, ms", false, r -> of.apply(r).p999Ns()),
                new Metric(name + " max, ms", false, r -> of.apply(r).maxNs()));
    }

    /** Formats this metric of a result for a table. */
    public String text(RunResult result) {
        return text(value.applyAsDouble(result));
    }

    /** Formats a value of this metric for a table. */
    public String text(double figure) {
        return isRate ? Figures.rate(figure) : Figures.ms(figure);
    }

    /** The ratio to the baseline's value; not finite if the baseline has none. */
    public double ratio(RunResult result, RunResult baseline) {
        return value.applyAsDouble(result) / value.applyAsDouble(baseline);
    }
}
