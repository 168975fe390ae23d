package io.epona.perf.table;

import io.epona.perf.report.HtmlPage;
import io.epona.perf.report.LatencyCurve;
import io.epona.perf.report.LatencyPercentilePlot;
import io.epona.perf.report.LatencyTimePlot;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextReport;
import io.epona.perf.report.TextTable;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.WarmUpResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The latencies of several rounds at a fixed rate, as a table, plots and a page. The histograms of all rounds are
 * pooled, since a median of percentiles would hide the round with a pause. Not thread-safe.
 */
public final class LatencyCurves {
    private static final List<Double> PERCENTILES = List.of(50.0, 90.0, 99.0, 99.9, 99.99);
    private static final String FLOOR = "floor";

    private final List<String> conditions;
    private final LatencyCurve floor = LatencyCurve.empty(FLOOR);
    private final Map<String, LatencyCurve> providers = new LinkedHashMap<>();
    private final List<String> warnings = new ArrayList<>();

    /** @param conditions sentences that describe the load and the machine */
    public LatencyCurves(List<String> conditions) {
        this.conditions = List.copyOf(conditions);
    }

    /** Adds a round without a broker, with a warning if the machine was overloaded. */
    public void addFloor(int round, Histogram latencies, WarmUpResult conditions) {
        if (conditions.isOverloaded()) {
            warnings.add(FLOOR + " round " + round + ": " + TextReport.overload(conditions));
        }
        floor.sends().add(latencies);
    }

    /** Adds a provider's round, with a warning if its figures must not be quoted. */
    public void add(String provider, BenchmarkResult result) {
        warnings.addAll(TextReport.warnings(result));
        providers.computeIfAbsent(provider, LatencyCurve::empty).add(result);
    }

    /** The percentiles of all rounds together, and below them the conditions and warnings. */
    public String markdown() {
        return table().markdown()
                + caption().stream().map(line -> "- " + line + "\n").collect(Collectors.joining("", "\n", ""));
    }

    /** Writes {@code latency.md}, the two plots, and {@code latency.html}, which has all three. */
    public void writeTo(Path directory) throws IOException {
        // The floor comes last, so that a provider has the same colour in both plots.
        List<LatencyCurve> measured = List.copyOf(providers.values());
        List<LatencyCurve> all =
                Stream.concat(measured.stream(), Stream.of(floor)).toList();
        Files.writeString(directory.resolve("latency.md"), markdown());
        Files.writeString(directory.resolve("latency.svg"), LatencyPercentilePlot.svg(all, caption()));
        Files.writeString(directory.resolve("latency-over-time.svg"), LatencyTimePlot.svg(measured, caption()));
        HtmlPage page = new HtmlPage("Latency");
        conditions.forEach(page::paragraph);
        warnings.forEach(page::warning);
        page.table(table(), true)
                .paragraph("A send ends with the broker's confirmation, and end to end with the consumer's receipt. The"
                        + " floor is a round trip and an fsync on this machine, without any broker.")
                .image(LatencyPercentilePlot.svg(all, List.of()))
                .image(LatencyTimePlot.svg(measured, List.of()));
        Files.writeString(directory.resolve("latency.html"), page.end());
    }

    private List<String> caption() {
        return Stream.concat(conditions.stream(), warnings.stream()).toList();
    }

    private TextTable table() {
        TextTable table = new TextTable("latency, ms", "p50", "p90", "p99", "p99.9", "p99.99", "max", "count");
        addRow(table, FLOOR, floor.sends());
        providers.forEach((name, curve) -> {
            addRow(table, name + ", send", curve.sends());
            addRow(table, name + ", end to end", curve.deliveries());
        });
        return table;
    }

    private static void addRow(TextTable table, String name, Histogram latencies) {
        if (latencies.getTotalCount() > 0) {
            List<String> cells = new ArrayList<>(List.of(name));
            PERCENTILES.forEach(percentile -> cells.add(NumberFormat.percentileMs(latencies, percentile)));
            cells.add(NumberFormat.ms(latencies.getMaxValue()));
            cells.add(String.format(Locale.ROOT, "%,d", latencies.getTotalCount()));
            table.add(cells);
        }
    }
}
