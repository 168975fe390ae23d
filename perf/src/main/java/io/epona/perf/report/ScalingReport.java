package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The results of the scaling benchmark as Markdown: a table per section, with ratios to the first of its provider's
 * rows.
 */
public final class ScalingReport {
    private static final double NS_PER_US = 1e3;
    private static final double NS_PER_S = 1e9;

    /** The figures of a measurement. */
    public enum Section {
        CPU("CPU time per message at a fixed rate per shard. Target: at most 1.2 x a single broker"),
        LIMITED("Throughput with a CPU limit per shard. Target: four shards reach 3.2 x one"),
        COMMITS("Transactions of one producer, without a CPU limit"),
        UNLIMITED("Throughput without a CPU limit, which the machine bounds");

        private final String title;

        Section(String title) {
            this.title = title;
        }
    }

    private record Row(Section section, String provider, BenchmarkResult result) {}

    private final List<Row> rows = new ArrayList<>();
    private final String heading;

    /** @param heading the text above the tables */
    public ScalingReport(String heading) {
        this.heading = heading;
    }

    /** Adds a row, named by the result's label. The first of a provider in a section is the base of its ratios. */
    public void add(Section section, String provider, BenchmarkResult result) {
        rows.add(new Row(section, provider, result));
    }

    /** The report of the rows so far. */
    public String markdown() {
        StringBuilder text = new StringBuilder(heading).append('\n');
        for (Section section : Section.values()) {
            TextTable table = new TextTable(
                    "run",
                    "messages/s",
                    "x",
                    "broker µs",
                    "x",
                    "client µs",
                    "x",
                    "broker cores",
                    "client cores",
                    "remarks");
            List<Row> own = rows.stream().filter(row -> row.section == section).toList();
            for (Row row : own) {
                Row base = own.stream()
                        .filter(each -> each.provider.equals(row.provider))
                        .findFirst()
                        .orElseThrow();
                table.add(cells(row.result, base.result));
            }
            if (!own.isEmpty()) {
                text.append("\n## ").append(section.title).append("\n\n").append(table.markdown());
            }
        }
        return text.toString();
    }

    private static List<String> cells(BenchmarkResult result, BenchmarkResult base) {
        double rate = result.throughput().receivedPerS();
        String remarks = (result.isQuotable() ? "" : ", " + result.caveat())
                + (result.warmUp().isCutShort() ? ", NOT STEADY" : "")
                + result.warmUp().stealRemark();
        return List.of(
                result.label(),
                NumberFormat.rate(rate),
                ratio(result, base, each -> each.throughput().receivedPerS()),
                NumberFormat.significant(result.cpu().brokerNs() / NS_PER_US),
                ratio(result, base, each -> each.cpu().brokerNs()),
                NumberFormat.significant(result.cpu().clientNs() / NS_PER_US),
                ratio(result, base, each -> each.cpu().clientNs()),
                NumberFormat.significant(result.cpu().brokerNs() * rate / NS_PER_S),
                NumberFormat.significant(result.cpu().clientNs() * rate / NS_PER_S),
                remarks.replaceFirst("^, ", ""));
    }

    private static String ratio(
            BenchmarkResult result, BenchmarkResult base, ToDoubleFunction<BenchmarkResult> figure) {
        return NumberFormat.ratio(figure.applyAsDouble(result) / figure.applyAsDouble(base));
    }
}
