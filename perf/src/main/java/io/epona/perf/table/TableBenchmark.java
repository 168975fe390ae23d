package io.epona.perf.table;

import io.epona.perf.machine.BenchmarkClock;
import io.epona.perf.machine.HardwareLimitsBenchmark;
import io.epona.perf.machine.MachineDescription;
import io.epona.perf.result.JsonCodec;
import io.epona.perf.table.PerformanceGoal.LatencyFloor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Measures the rows of the benchmark table one by one, alternating between the contenders. Not thread-safe. */
public final class TableBenchmark {
    private static final double MAX_WARMUP_S = 25;

    private static final long FLOOR_MS = 2_000;
    private static final int MESSAGE_LENGTH = 1024;
    private static final double MEDIAN = 50;
    private static final double NS_PER_MS = 1e6;

    private final TableSettings settings;
    private final PerfCommandRunner runner;
    private final Consumer<String> progress;
    private final FloorProbe probe;
    private final MeasurementStore store;

    /** Measures the limits of the machine. */
    @FunctionalInterface
    interface FloorProbe {
        LatencyFloor measure() throws IOException;
    }

    /**
     * @param mainClass the harness's main class, started for each measurement
     * @param progress receives progress lines
     */
    public TableBenchmark(TableSettings settings, String mainClass, Consumer<String> progress) {
        this(
                settings,
                new ForkingPerfCommandRunner(mainClass),
                progress,
                () -> floorOf(settings.paths().data()));
    }

    TableBenchmark(TableSettings settings, PerfCommandRunner runner, Consumer<String> progress, FloorProbe probe) {
        this.probe = probe;
        this.settings = settings;
        this.runner = runner;
        this.progress = progress;
        store = new MeasurementStore(settings.paths().out(), settings.isResumed());
    }

    /**
     * Measures the rows, and writes each measurement's result, {@code table.json}, {@code table.md} and {@code
     * latency-throughput.svg}.
     *
     * @return the table in Markdown
     * @throws IllegalArgumentException if a selected row does not exist
     */
    public String run() throws IOException, InterruptedException {
        List<TableRow> rows = TableDefinition.selected(settings.rows());
        Files.createDirectories(settings.paths().out());
        Files.createDirectories(settings.paths().data());
        List<RowResult> outcomes = new ArrayList<>();
        for (TableRow row : rows) {
            if (!row.isInSeries()) {
                outcomes.add(measure(withRate(row)));
                // Write after each row, so that an interrupted benchmark has a table.
                write(outcomes);
            }
        }
        outcomes.addAll(new SeriesBenchmark(settings, runner, store, progress)
                .measure(rows.stream().filter(TableRow::isInSeries).toList()));
        return write(outcomes);
    }

    private String write(List<RowResult> outcomes) throws IOException {
        Path out = settings.paths().out();
        String report = TableReport.markdown(outcomes, settings);
        Files.writeString(out.resolve("table.md"), report);
        Files.writeString(out.resolve("table.json"), JsonCodec.write(toMap(outcomes)));
        Optional<String> plot = TableReport.latencyCurve(outcomes);
        if (plot.isPresent()) {
            Files.writeString(out.resolve("latency-throughput.svg"), plot.get());
        }
        return report;
    }

    private static LatencyFloor floorOf(Path directory) throws IOException {
        HardwareLimitsBenchmark limits = new HardwareLimitsBenchmark(directory, FLOOR_MS);
        return new LatencyFloor(
                limits.sync(MESSAGE_LENGTH).getValueAtPercentile(MEDIAN) / NS_PER_MS,
                limits.loopback().getValueAtPercentile(MEDIAN) / NS_PER_MS);
    }

    private Map<String, Object> toMap(List<RowResult> outcomes) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("format", "epona-perf-table/1");
        map.put("writtenAt", BenchmarkClock.timestamp());
        map.put("rounds", settings.rounds());
        map.put("warmupS", settings.times().minWarmupS());
        map.put("untilSteady", !settings.times().isFixed());
        map.put("durationS", settings.times().durationS());
        map.put("machine", MachineDescription.describe(settings.paths().data()));
        map.put("rows", outcomes.stream().map(RowResult::toMap).toList());
        return map;
    }

    /** Returns the row at its configured rate, or else at half of the first peer's closed-loop rate. */
    private TableRow withRate(TableRow row) throws IOException, InterruptedException {
        if (row.halfRateOf().isEmpty()) {
            return row;
        }
        Double given = settings.rates().get(row.id());
        if (given != null) {
            return row.atRate(given);
        }
        List<String> providers = settings.providers(row);
        String peer = providers.get(Math.min(1, providers.size() - 1));
        MeasuredFigures most = measure(new Measurement(
                "row" + row.id() + "-maximum-" + peer, command(row, peer, peer + " at most", settings.times())));
        double rate = most.figures().getOrDefault("received/s", 0.0) / 2;
        progress.accept("row " + row.id() + ": half of what " + peer + " does: ratePerS=" + rate);
        return row.atRate(rate);
    }

    private RowResult measure(TableRow row) throws IOException, InterruptedException {
        List<String> order = new ArrayList<>(
                row.variants().isEmpty()
                        ? settings.providers(row)
                        : row.variants().keySet());
        Map<String, List<MeasuredFigures>> samples = new LinkedHashMap<>();
        order.forEach(label -> samples.put(label, new ArrayList<>()));
        List<LatencyFloor> floors = new ArrayList<>();

        for (int round = 1; round <= settings.rounds(); round++) {
            if (row.goals().stream().anyMatch(goal -> goal.kind().isLimit())) {
                // Measure in every round, because the machine's speed can change from minute to minute.
                LatencyFloor floor = floor(row.fileName("limits", round));
                floors.add(floor);
                progress.accept("row " + row.id() + " round " + round + " limits: syncMs=" + floor.syncMs()
                        + " roundTripMs=" + floor.roundTripMs());
            }
            boolean isInTurns = settings.isTimeSliced() && row.canBeTimeSliced();
            for (Map.Entry<String, MeasuredFigures> each :
                    (isInTurns ? runTimeSliced(row, order, round) : runSequentially(row, order, round)).entrySet()) {
                samples.get(each.getKey()).add(each.getValue());
                progress.accept(TableReport.progress(row, each.getKey(), round, each.getValue()));
            }
            // Alternate the order, so that drift in machine speed affects all contenders equally.
            Collections.reverse(order);
        }
        return new RowResult(row, samples, floors);
    }

    private LatencyFloor floor(String name) throws IOException {
        List<String> key = List.of("limits", settings.paths().data().toString());
        Optional<MeasuredFigures> stored = store.find(name, key);
        if (stored.isPresent()) {
            return new LatencyFloor(
                    stored.get().figures().get("syncMs"), stored.get().figures().get("roundTripMs"));
        }
        LatencyFloor floor = probe.measure();
        store.put(
                name,
                key,
                new MeasuredFigures(Map.of("syncMs", floor.syncMs(), "roundTripMs", floor.roundTripMs()), ""));
        return floor;
    }

    /**
     * One measurement of a contender.
     *
     * @param name the name of its files
     */
    private record Measurement(String name, List<String> command) {}

    private Measurement run(TableRow row, String label, int round, TableSettings.MeasurementLengths times) {
        List<String> command = command(row, row.variants().isEmpty() ? label : TableSettings.OWN, label, times);
        command.addAll(row.variants().getOrDefault(label, List.of()));
        return new Measurement(row.fileName(label, round), command);
    }

    private List<String> command(TableRow row, String provider, String label, TableSettings.MeasurementLengths times) {
        List<String> command = settings.command(row.command(), provider);
        if (row.command().equals(TableRow.RUN)) {
            command.addAll(times.options(MAX_WARMUP_S));
            command.addAll(List.of("--label", label));
        } else {
            command.addAll(List.of("--duration", Double.toString(times.durationS())));
            command.addAll(List.of("--settle", Double.toString(times.fixedWarmupS())));
        }
        command.addAll(row.arguments());
        return command;
    }

    private MeasuredFigures measure(Measurement measurement) throws IOException, InterruptedException {
        Optional<MeasuredFigures> stored = store.find(measurement.name, measurement.command);
        if (stored.isPresent()) {
            return stored.get();
        }
        MeasuredFigures figures = runner.run(measurement.command, file(measurement), _ -> {});
        store.put(measurement.name, measurement.command, figures);
        return figures;
    }

    private Path file(Measurement measurement) {
        return settings.paths().out().resolve(measurement.name + ".json");
    }

    private Map<String, MeasuredFigures> runSequentially(TableRow row, List<String> labels, int round)
            throws IOException, InterruptedException {
        Map<String, MeasuredFigures> samples = new LinkedHashMap<>();
        for (String label : labels) {
            samples.put(label, measure(run(row, label, round, settings.times())));
        }
        return samples;
    }

    /** The contenders run together, so all are repeated unless all are stored. */
    private Map<String, MeasuredFigures> runTimeSliced(TableRow row, List<String> labels, int round)
            throws IOException, InterruptedException {
        int count = labels.size();
        Map<String, Measurement> measurements = new LinkedHashMap<>();
        Map<String, MeasuredFigures> samples = new LinkedHashMap<>();
        for (String label : labels) {
            Measurement measurement = run(row, label, round, settings.times().timeSliced(count));
            measurements.put(label, measurement);
            store.find(measurement.name + "-turns", measurement.command)
                    .ifPresent(stored -> samples.put(label, stored));
        }
        if (samples.size() == count) {
            return samples;
        }
        Map<String, Future<MeasuredFigures>> running = new LinkedHashMap<>();
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try (ProcessTimeSlicer turns = new ProcessTimeSlicer(count)) {
            measurements.forEach((label, measurement) -> running.put(
                    label, threads.submit(() -> runner.run(measurement.command, file(measurement), turns::join))));
            for (String label : labels) {
                samples.put(label, running.get(label).get().ofPart(count, !row.hasManyInFlight()));
                store.put(measurements.get(label).name + "-turns", measurements.get(label).command, samples.get(label));
            }
        } catch (ExecutionException e) {
            throw new IOException("time-sliced run failed: " + e.getCause().getMessage(), e.getCause());
        } finally {
            threads.shutdownNow();
        }
        return samples;
    }
}
