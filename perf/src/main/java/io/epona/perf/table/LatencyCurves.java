package io.epona.perf.table;

import io.epona.perf.report.LatencyPercentilePlot;
import io.epona.perf.report.TextTable;
import io.epona.perf.result.BenchmarkResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.HdrHistogram.Histogram;

/** The latencies of several rounds at a fixed rate, as a table and a plot. Not thread-safe. */
public final class LatencyCurves {
    private static final List<Double> PERCENTILES = List.of(50.0, 90.0, 99.0, 99.9, 99.99);
    private static final int NINES = 4;
    private static final int DIGITS = 3;

    private final Map<String, List<Histogram>> rows = new LinkedHashMap<>();
    private final Map<String, Histogram> curves = new LinkedHashMap<>();
    private final StringBuilder remarks = new StringBuilder();

    /** Adds a round without a broker. */
    public void addFloor(Histogram latencies) {
        addToRow("floor", latencies);
        addToCurve("floor", latencies);
    }

    /** Adds a provider's round, or only a remark if its figures must not be quoted. */
    public void add(String provider, BenchmarkResult result) {
        if (!result.isQuotable()) {
            remarks.append("- " + result.label() + " is left out: " + result.caveat() + "\n");
            return;
        }
        if (!result.warmUp().stealRemark().isEmpty()) {
            remarks.append("- " + result.label() + result.warmUp().stealRemark() + "\n");
        }
        addToRow(provider + ", send", result.sends().histogram());
        addToRow(provider + ", end to end", result.deliveries().histogram());
        addToCurve(provider, result.sends().histogram());
    }

    private void addToRow(String name, Histogram latencies) {
        rows.computeIfAbsent(name, key -> new ArrayList<>()).add(latencies);
    }

    private void addToCurve(String name, Histogram latencies) {
        if (latencies.getTotalCount() > 0) {
            curves.computeIfAbsent(name, key -> new Histogram(DIGITS)).add(latencies);
        }
    }

    /** The median and range of each percentile over the rounds. */
    public String markdown() {
        TextTable table = new TextTable("latency, ms", "p50", "p90", "p99", "p99.9", "p99.99");
        rows.forEach((name, rounds) -> {
            List<String> cells = new ArrayList<>(List.of(name));
            for (double percentile : PERCENTILES) {
                DoubleStream ms = rounds.stream().mapToDouble(round -> round.getValueAtPercentile(percentile) / 1e6);
                cells.add(MedianAndRange.of(ms).text("ms"));
            }
            table.add(cells);
        });
        return table.markdown() + (remarks.isEmpty() ? "" : "\n" + remarks);
    }

    /** Plots the send latencies of all rounds together. */
    public String svg() {
        return new LatencyPercentilePlot(List.copyOf(curves.keySet()), List.copyOf(curves.values()), NINES).svg();
    }
}
