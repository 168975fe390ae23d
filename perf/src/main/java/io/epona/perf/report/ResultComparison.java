package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Compares results side by side, each with its ratio to the first. */
public final class ResultComparison {
    /** These settings of a workload decide how long it runs, and not what it demands. */
    private static final Set<String> DURATIONS =
            Set.of("warmupMs", "maxWarmupMs", "durationMs", "drainTimeoutMs", "messages");

    private ResultComparison() {}

    /** Returns a sentence that names the differences between the results' loads, or none if they have the same. */
    public static List<String> warnings(List<BenchmarkResult> results) {
        Set<String> settings = new LinkedHashSet<>();
        results.forEach(result -> settings.addAll(result.workload().keySet()));
        settings.removeAll(DURATIONS);
        List<String> differences = new ArrayList<>();
        for (String setting : settings) {
            List<String> values = results.stream()
                    .map(result -> Objects.toString(result.workload().get(setting), "unset"))
                    .map(value -> value.replaceFirst("\\.0$", ""))
                    .toList();
            if (Set.copyOf(values).size() > 1) {
                differences.add(setting + "=" + String.join(" / ", values));
            }
        }
        return differences.isEmpty()
                ? List.of()
                : List.of("DIFFERENT LOADS: the ratios include the effect of " + String.join(", ", differences));
    }

    /** A table with a column for each result. */
    static TextTable emptyTable(List<BenchmarkResult> results) {
        return new TextTable(Stream.concat(Stream.of(""), results.stream().map(BenchmarkResult::label))
                .toArray(String[]::new));
    }

    /** The table: a row for each figure that any of the results has. */
    public static TextTable table(List<BenchmarkResult> results) {
        TextTable table = emptyTable(results);
        BenchmarkResult baseline = results.getFirst();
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
