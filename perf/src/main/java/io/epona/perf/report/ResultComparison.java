package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Compares results side by side, each with its ratio to the first. */
public final class ResultComparison {
    private ResultComparison() {}

    /** The table: a row for each figure that any of the results has. */
    public static TextTable table(List<BenchmarkResult> results) {
        String[] heads = Stream.concat(Stream.of(""), results.stream().map(BenchmarkResult::label))
                .toArray(String[]::new);
        TextTable table = new TextTable(heads);
        BenchmarkResult baseline = results.get(0);
        for (Metric metric : Metric.all()) {
            if (results.stream().allMatch(result -> metric.value().applyAsDouble(result) == 0)) {
                continue;
            }
            List<String> cells = new ArrayList<>(List.of(metric.name()));
            for (BenchmarkResult result : results) {
                String ratio = " (" + NumberFormat.ratio(metric.ratio(result, baseline)) + ")";
                cells.add(metric.text(result) + (result == baseline ? "" : ratio));
            }
            table.add(cells);
        }
        List<String> caveats = new ArrayList<>(List.of("verified"));
        results.forEach(result -> caveats.add(result.caveat().isEmpty() ? "yes" : result.caveat()));
        table.add(caveats);
        return table;
    }
}
