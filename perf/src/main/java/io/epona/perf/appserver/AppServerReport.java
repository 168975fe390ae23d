package io.epona.perf.appserver;

import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextTable;
import io.epona.perf.table.MedianAndRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The benchmark's tables. Not thread-safe. */
public final class AppServerReport {
    private final List<TextTable> tables = new ArrayList<>();
    private final Map<String, Object> figures = new LinkedHashMap<>();

    record Row(AppWorkload workload, SampleSeries epona, SampleSeries artemis, SampleSeries floor) {}

    record RoundTrips(AppWorkload workload, double epona, double artemis) {}

    void addRates(String condition, List<Row> rows) {
        TextTable table = new TextTable(
                "messages per second, " + condition,
                "sessions",
                "Epona",
                "Artemis",
                "lead",
                "floor",
                "floor / Epona",
                "fsyncs on Epona",
                "fsyncs on Artemis");
        Map<String, Object> byRow = new LinkedHashMap<>();
        for (Row row : rows) {
            table.add(cells(row));
            byRow.put(
                    row.workload().id(),
                    Map.of(
                            "epona", row.epona().figures(),
                            "artemis", row.artemis().figures(),
                            "floor", row.floor().figures()));
        }
        tables.add(table);
        figures.put(condition, byRow);
    }

    private static List<String> cells(Row row) {
        MedianAndRange epona = row.epona().spread(AppSample::ratePerS);
        MedianAndRange artemis = row.artemis().spread(AppSample::ratePerS);
        double floor = row.floor().spread(AppSample::ratePerS).median();
        return List.of(
                row.workload().description(),
                Integer.toString(row.workload().sessions()),
                epona.text("messages/s"),
                artemis.text("messages/s"),
                NumberFormat.ratio(epona.median() / artemis.median()),
                NumberFormat.rate(floor),
                NumberFormat.ratio(floor / epona.median()),
                fsyncs(row.epona()),
                fsyncs(row.artemis()));
    }

    private static String fsyncs(SampleSeries series) {
        return String.format(
                Locale.ROOT,
                "%.2f + %.1f + %.1f",
                series.spread(AppSample::brokerFsyncs).median(),
                series.spread(AppSample::serverFsyncs).median(),
                series.spread(AppSample::databaseFsyncs).median());
    }

    void addRoundTrips(List<RoundTrips> rows) {
        TextTable table = new TextTable("round trips to the broker per message", "Epona", "Artemis");
        Map<String, Object> byRow = new LinkedHashMap<>();
        for (RoundTrips row : rows) {
            table.add(List.of(
                    row.workload().description(),
                    String.format(Locale.ROOT, "%.1f", row.epona()),
                    String.format(Locale.ROOT, "%.1f", row.artemis())));
            byRow.put(row.workload().id(), Map.of("epona", row.epona(), "artemis", row.artemis()));
        }
        tables.add(table);
        figures.put("roundTrips", byRow);
    }

    public String markdown() {
        return tables.stream().map(TextTable::markdown).collect(Collectors.joining("\n"));
    }

    /** All measurements, for the result file. */
    public Map<String, Object> figures() {
        return figures;
    }
}
