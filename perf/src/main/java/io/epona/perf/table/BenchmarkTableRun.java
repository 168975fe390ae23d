package io.epona.perf.table;

import io.epona.perf.machine.BenchmarkClock;
import io.epona.perf.machine.BenchmarkMachineDescription;
import io.epona.perf.machine.HardwareLimitsBenchmark;
import io.epona.perf.result.BenchmarkJsonCodec;
import io.epona.perf.table.PerformanceGoal.LatencyFloor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Measures the rows of the benchmark table one by one, alternating between the contenders. Not thread-safe. */
public final class BenchmarkTableRun {
    /** The provider to which the goals apply. */
    static final String OWN = "epona";

    private static final long FLOOR_MS = 2_000;
    private static final int MESSAGE_LENGTH = 1024;
    private static final double MEDIAN = 50;
    private static final double NS_PER_MS = 1e6;

    private final BenchmarkTableSettings settings;
    private final PerfCommandRunner runner;
    private final Consumer<String> progress;
    private final FloorProbe probe;

    /** Measures the limits of the machine. */
    @FunctionalInterface
    interface FloorProbe {
        LatencyFloor measure() throws IOException;
    }

    /**
     * @param mainClass the harness's main class, started for each run
     * @param progress receives progress lines
     */
    public BenchmarkTableRun(BenchmarkTableSettings settings, String mainClass, Consumer<String> progress) {
        this(settings, new ForkingPerfCommandRunner(mainClass), progress, () -> floorOf(settings.data()));
    }

    BenchmarkTableRun(
            BenchmarkTableSettings settings, PerfCommandRunner runner, Consumer<String> progress, FloorProbe probe) {
        this.probe = probe;
        this.settings = settings;
        this.runner = runner;
        this.progress = progress;
    }

    /**
     * Measures the rows, and writes each run's result, {@code table.json} and {@code table.md}.
     *
     * @return the table in Markdown
     * @throws IllegalArgumentException if a selected row does not exist
     */
    public String run() throws IOException, InterruptedException {
        List<BenchmarkTableRow> rows = BenchmarkTableDefinition.selected(settings.rows());
        Files.createDirectories(settings.out());
        Files.createDirectories(settings.data());
        List<BenchmarkRowResult> outcomes = new ArrayList<>();
        String report = "";
        for (BenchmarkTableRow row : rows) {
            outcomes.add(measure(withRate(row)));
            // Write after each row, so that an interrupted run keeps its results.
            report = BenchmarkTableReport.markdown(outcomes, settings);
            Files.writeString(settings.out().resolve("table.md"), report);
            Files.writeString(settings.out().resolve("table.json"), BenchmarkJsonCodec.write(toMap(outcomes)));
        }
        return report;
    }

    private static LatencyFloor floorOf(Path directory) throws IOException {
        HardwareLimitsBenchmark limits = new HardwareLimitsBenchmark(directory, FLOOR_MS);
        return new LatencyFloor(
                limits.sync(MESSAGE_LENGTH).getValueAtPercentile(MEDIAN) / NS_PER_MS,
                limits.loopback().getValueAtPercentile(MEDIAN) / NS_PER_MS);
    }

    private Map<String, Object> toMap(List<BenchmarkRowResult> outcomes) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("format", "epona-perf-table/1");
        map.put("writtenAt", BenchmarkClock.timestamp());
        map.put("rounds", settings.rounds());
        map.put("warmupS", settings.warmupS());
        map.put("durationS", settings.durationS());
        map.put("machine", BenchmarkMachineDescription.describe(settings.data()));
        map.put("rows", outcomes.stream().map(BenchmarkRowResult::toMap).toList());
        return map;
    }

    /** Returns the row at its configured rate, or else at half of the first peer's closed-loop rate. */
    private BenchmarkTableRow withRate(BenchmarkTableRow row) throws IOException, InterruptedException {
        if (row.halfRateOf().isEmpty()) {
            return row;
        }
        Double given = settings.rates().get(row.id());
        if (given != null) {
            return row.atRate(given);
        }
        String peer = settings.peers().isEmpty() ? OWN : settings.peers().get(0);
        BenchmarkRunFigures most = runner.run(
                settings.command(row, peer, peer + " at most", List.of()),
                settings.out().resolve("row" + row.id() + "-maximum-" + peer + ".json"),
                process -> {});
        double rate = most.figures().getOrDefault("received/s", 0.0) / 2;
        progress.accept("row " + row.id() + ": half of what " + peer + " does: ratePerS=" + rate);
        return row.atRate(rate);
    }

    private BenchmarkRowResult measure(BenchmarkTableRow row) throws IOException, InterruptedException {
        Map<String, List<String>> contenders = contenders(row);
        Map<String, List<BenchmarkRunFigures>> samples = new LinkedHashMap<>();
        contenders.keySet().forEach(label -> samples.put(label, new ArrayList<>()));
        List<LatencyFloor> floors = new ArrayList<>();
        List<String> order = new ArrayList<>(contenders.keySet());
        for (int round = 1; round <= settings.rounds(); round++) {
            Map<String, Run> runs = new LinkedHashMap<>();
            for (String label : order) {
                runs.put(label, new Run(row, label, contenders.get(label), round));
            }
            if (row.goals().stream().anyMatch(goal -> goal.kind().isLimit())) {
                // Measure in every round, because the machine's speed can change from minute to minute.
                LatencyFloor floor = probe.measure();
                floors.add(floor);
                progress.accept("row " + row.id() + " round " + round + " limits: syncMs=" + floor.syncMs()
                        + " roundTripMs=" + floor.roundTripMs());
            }
            boolean isInTurns = settings.isTimeSliced() && row.canBeTimeSliced();
            for (Map.Entry<String, BenchmarkRunFigures> each :
                    (isInTurns ? runTimeSliced(row, runs) : runSequentially(runs)).entrySet()) {
                samples.get(each.getKey()).add(each.getValue());
                progress.accept("row " + row.id() + " round " + round + " " + each.getKey() + ": "
                        + shown(row, each.getValue()));
            }
            // Alternate the order, so that drift in machine speed affects all contenders equally.
            Collections.reverse(order);
        }
        return new BenchmarkRowResult(row, samples, floors);
    }

    /** One run of a contender. */
    private record Run(BenchmarkTableRow row, String label, List<String> further, int round) {}

    private BenchmarkRunFigures measure(Run run, BenchmarkTableSettings times, Consumer<ProcessHandle> onStarted)
            throws IOException, InterruptedException {
        String provider = run.row.variants().isEmpty() ? run.label : OWN;
        List<String> command = times.command(run.row, provider, run.label, run.further);
        return runner.run(command, file(run.row, run.label, run.round), onStarted);
    }

    private Map<String, BenchmarkRunFigures> runSequentially(Map<String, Run> runs)
            throws IOException, InterruptedException {
        Map<String, BenchmarkRunFigures> samples = new LinkedHashMap<>();
        for (Map.Entry<String, Run> each : runs.entrySet()) {
            samples.put(each.getKey(), measure(each.getValue(), settings, process -> {}));
        }
        return samples;
    }

    private Map<String, BenchmarkRunFigures> runTimeSliced(BenchmarkTableRow row, Map<String, Run> runs)
            throws IOException, InterruptedException {
        int count = runs.size();
        Map<String, Future<BenchmarkRunFigures>> running = new LinkedHashMap<>();
        Map<String, BenchmarkRunFigures> samples = new LinkedHashMap<>();
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try (ProcessTimeSlicer turns = new ProcessTimeSlicer(count)) {
            runs.forEach((label, run) ->
                    running.put(label, threads.submit(() -> measure(run, settings.withTimes(count), turns::join))));
            for (Map.Entry<String, Future<BenchmarkRunFigures>> each : running.entrySet()) {
                samples.put(each.getKey(), each.getValue().get().ofPart(count, !row.hasManyInFlight()));
            }
        } catch (ExecutionException e) {
            throw new IOException("time-sliced run failed: " + e.getCause().getMessage(), e.getCause());
        } finally {
            threads.shutdownNow();
        }
        return samples;
    }

    private Map<String, List<String>> contenders(BenchmarkTableRow row) {
        if (!row.variants().isEmpty()) {
            return row.variants();
        }
        Map<String, List<String>> contenders = new LinkedHashMap<>();
        contenders.put(OWN, List.of());
        settings.peers().forEach(peer -> contenders.put(peer, List.of()));
        return contenders;
    }

    private Path file(BenchmarkTableRow row, String label, int round) {
        String name = "row" + row.id() + "-" + label.replaceAll("\\W+", "-") + "-" + round + ".json";
        return settings.out().resolve(name);
    }

    private static String shown(BenchmarkTableRow row, BenchmarkRunFigures sample) {
        StringBuilder text = new StringBuilder();
        row.goals().stream()
                .map(PerformanceGoal::figure)
                .distinct()
                .forEach(figure -> text.append(figure)
                        .append(' ')
                        .append(new MedianAndRange(sample.figures().getOrDefault(figure, Double.NaN), 0, 0, 1)
                                .text(figure))
                        .append("  "));
        return text.append(sample.mark()).toString().strip();
    }
}
