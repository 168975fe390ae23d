package io.epona.perf.table;

import io.epona.perf.report.LatencyPercentilePlot;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextReport;
import io.epona.perf.report.TextTable;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.WarmUpResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The latencies of several rounds at a fixed rate, as a table and a plot. The histograms of all rounds are pooled,
 * since a median of percentiles would hide the round with a pause. Not thread-safe.
 */
public final class LatencyCurves {
    private static final List<Double> PERCENTILES = List.of(50.0, 90.0, 99.0, 99.9, 99.99);
    private static final int DIGITS = 3;

    private final List<String> conditions;
    private final Map<String, Histogram> rows = new LinkedHashMap<>();
    private final Map<String, Histogram> curves = new LinkedHashMap<>();
    private final List<String> remarks = new ArrayList<>();

    /** @param conditions sentences that describe the load and the machine */
    public LatencyCurves(List<String> conditions) {
        this.conditions = List.copyOf(conditions);
    }

    /** Adds a round without a broker, with a remark if the machine was overloaded. */
    public void addFloor(int round, Histogram latencies, WarmUpResult conditions) {
        if (conditions.isOverloaded()) {
            remarks.add("floor round " + round + ": " + TextReport.overload(conditions));
        }
        pool(rows, "floor", latencies);
        pool(curves, "floor", latencies);
    }

    /** Adds a provider's round, with a remark if its figures must not be quoted. */
    public void add(String provider, BenchmarkResult result) {
        if (!result.isQuotable()) {
            boolean isOverloaded = result.caveat().equals(BenchmarkResult.OVERLOADED);
            remarks.add(
                    result.label() + ": " + (isOverloaded ? TextReport.overload(result.warmUp()) : result.caveat()));
        }
        pool(rows, provider + ", send", result.sends().histogram());
        pool(rows, provider + ", end to end", result.deliveries().histogram());
        pool(curves, provider, result.sends().histogram());
    }

    private static void pool(Map<String, Histogram> pools, String name, Histogram latencies) {
        if (latencies.getTotalCount() > 0) {
            pools.computeIfAbsent(name, key -> new Histogram(DIGITS)).add(latencies);
        }
    }

    /** The percentiles of all rounds together, and below them the conditions and remarks. */
    public String markdown() {
        TextTable table = new TextTable("latency, ms", "p50", "p90", "p99", "p99.9", "p99.99", "max", "count");
        rows.forEach((name, pooled) -> {
            List<String> cells = new ArrayList<>(List.of(name));
            PERCENTILES.forEach(percentile -> cells.add(NumberFormat.percentileMs(pooled, percentile)));
            cells.addAll(List.of(NumberFormat.ms(pooled.getMaxValue()), count(pooled)));
            table.add(cells);
        });
        return table.markdown()
                + Stream.concat(conditions.stream(), remarks.stream())
                        .map(line -> "- " + line + "\n")
                        .collect(Collectors.joining("", "\n", ""));
    }

    /** Plots the send latencies of all rounds together. */
    public String svg() {
        List<String> caption = new ArrayList<>(conditions);
        curves.forEach((name, pooled) -> caption.add(
                name + ": " + count(pooled) + " messages, at most " + NumberFormat.ms(pooled.getMaxValue()) + " ms"));
        caption.addAll(remarks);
        return new LatencyPercentilePlot(List.copyOf(curves.keySet()), List.copyOf(curves.values()), caption).svg();
    }

    private static String count(Histogram latencies) {
        return String.format(Locale.ROOT, "%,d", latencies.getTotalCount());
    }
}
