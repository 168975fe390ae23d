package io.epona.perf.table;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Measures the rows that have contenders of their own: each provider runs its rows on one broker. Not thread-safe. */
final class SeriesBenchmark {
    static final String COMMAND = "series";

    private static final double COLD_MAX_WARMUP_S = 60;
    private static final double WARM_MAX_WARMUP_S = 10;

    private final TableSettings settings;
    private final PerfCommandRunner runner;
    private final MeasurementStore store;
    private final Consumer<String> progress;

    SeriesBenchmark(
            TableSettings settings, PerfCommandRunner runner, MeasurementStore store, Consumer<String> progress) {
        this.settings = settings;
        this.runner = runner;
        this.store = store;
        this.progress = progress;
    }

    /** Returns a result for each row, in their order. */
    List<RowResult> measure(List<TableRow> rows) throws IOException, InterruptedException {
        Map<TableRow, Map<String, List<MeasuredFigures>>> samples = new LinkedHashMap<>();
        Map<String, List<TableRow>> rowsByProvider = new LinkedHashMap<>();
        for (TableRow row : rows) {
            samples.put(row, new LinkedHashMap<>());
            for (String provider : settings.providers(row)) {
                samples.get(row).put(provider, new ArrayList<>());
                rowsByProvider.computeIfAbsent(provider, _ -> new ArrayList<>()).add(row);
            }
        }
        List<String> order = new ArrayList<>(rowsByProvider.keySet());
        for (int round = 1; round <= settings.rounds(); round++) {
            for (String provider : order) {
                for (Map.Entry<TableRow, MeasuredFigures> measurement :
                        measure(provider, rowsByProvider.get(provider), round).entrySet()) {
                    samples.get(measurement.getKey()).get(provider).add(measurement.getValue());
                    progress.accept(
                            TableReport.progress(measurement.getKey(), provider, round, measurement.getValue()));
                }
            }
            Collections.reverse(order);
        }
        return rows.stream()
                .map(row -> new RowResult(row, samples.get(row), List.of()))
                .toList();
    }

    private Map<TableRow, MeasuredFigures> measure(String provider, List<TableRow> rows, int round)
            throws IOException, InterruptedException {
        Map<TableRow, MeasuredFigures> measurements = new LinkedHashMap<>();
        for (TableRow row : rows) {
            measurements.put(
                    row,
                    store.find(row.fileName(provider, round), key(row, provider))
                            .orElse(null));
        }
        // The parts of the curve depend on its first, so they are repeated together.
        Predicate<TableRow> isCurve = row -> row.number().equals(SeriesRows.CURVE);
        boolean isCurveMissing = rows.stream().filter(isCurve).anyMatch(row -> measurements.get(row) == null);
        List<TableRow> missing = rows.stream()
                .filter(row -> measurements.get(row) == null || isCurveMissing && isCurve.test(row))
                .toList();
        if (!missing.isEmpty()) {
            progress.accept(provider + " round " + round + ": running " + missing.size() + " rows on one broker");
            measurements.putAll(runSeries(provider, missing, round));
        }
        return measurements;
    }

    private Map<TableRow, MeasuredFigures> runSeries(String provider, List<TableRow> rows, int round)
            throws IOException, InterruptedException {
        Path out = settings.paths().out();
        List<String> command = settings.command(COMMAND, provider);
        command.addAll(List.of("--out", out.toString()));
        for (TableRow row : rows) {
            List<String> options = options(row, row == rows.getFirst() ? COLD_MAX_WARMUP_S : WARM_MAX_WARMUP_S);
            command.addAll(List.of("--step", row.fileName(provider, round) + "=" + String.join(" ", options)));
            Files.deleteIfExists(out.resolve(row.fileName(provider, round) + ".json"));
        }
        String failure = runner.run(command, out.resolve("series-" + provider + "-" + round + ".json"), _ -> {})
                .caveat();
        Map<TableRow, MeasuredFigures> measurements = new LinkedHashMap<>();
        for (TableRow row : rows) {
            String name = row.fileName(provider, round);
            measurements.put(row, MeasuredFigures.read(row.command(), out.resolve(name + ".json"), failure));
            store.put(name, key(row, provider), measurements.get(row));
        }
        return measurements;
    }

    private List<String> options(TableRow row, double defaultMaxWarmupS) {
        List<String> options = new ArrayList<>(settings.times().options(defaultMaxWarmupS));
        options.addAll(row.arguments());
        return options;
    }

    /** The command that identifies a measurement, whatever its place in the series. */
    private List<String> key(TableRow row, String provider) {
        List<String> command = settings.command(COMMAND, provider);
        command.addAll(options(row, COLD_MAX_WARMUP_S));
        return command;
    }
}
