package io.epona.perf.cli;

import io.epona.perf.load.IdleAmqpConnections;
import io.epona.perf.machine.LiveHeapProbe;
import io.epona.perf.machine.ProcessResourceUsage;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextTable;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.workload.BenchmarkWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures brokers over AMQP 1.0, and collects their figures in a table. Not thread-safe. */
final class AmqpComparison {
    private static final String RATE = "window 256: received/s";
    private static final String BROKER_CPU = "window 256: broker CPU per message, µs";
    private static final String CLIENT_CPU = "window 256: client CPU per message, µs";
    private static final String P50 = "blocking send: p50, ms";
    private static final String P99 = "blocking send: p99, ms";
    private static final String CONNECTIONS = "idle connections: responding";
    private static final String HEAP = "idle connections: live heap, MiB";
    private static final String RESIDENT = "idle connections: resident memory, MiB";
    private static final List<String> ROWS =
            List.of(RATE, BROKER_CPU, CLIENT_CPU, P50, P99, CONNECTIONS, HEAP, RESIDENT);

    private static final double MEBI = 1 << 20;
    private static final double NS_PER_MS = 1e6;
    private static final double NS_PER_US = 1e3;

    private final Path out;
    private final double durationS;
    private final double maxWarmupS;

    /** By provider, then by row. */
    private final Map<String, Map<String, String>> cells = new LinkedHashMap<>();

    private final List<String> notes = new ArrayList<>();
    private int exitCode = PerfExitCode.DONE;

    /** @param out for each measurement's result */
    AmqpComparison(Path out, double durationS, double maxWarmupS) {
        this.out = out;
        this.durationS = durationS;
        this.maxWarmupS = maxWarmupS;
    }

    /** @throws PerfCommandException if a length is out of range */
    void checkLengths() throws PerfCommandException {
        workload("--backlog", maxWarmupS);
    }

    /** The first measurement also warms up the broker, so the second needs less. */
    void measureSends(String provider, BenchmarkRunner runner) throws Exception {
        BenchmarkResult window = run(provider, "window", runner, workload("--window 256", maxWarmupS));
        put(provider, RATE, NumberFormat.rate(window.throughput().receivedPerS()));
        put(provider, BROKER_CPU, NumberFormat.significant(window.cpu().brokerNs() / NS_PER_US));
        put(provider, CLIENT_CPU, NumberFormat.significant(window.cpu().clientNs() / NS_PER_US));
        BenchmarkResult blocking = run(provider, "blocking", runner, workload("--backlog", maxWarmupS / 2));
        put(provider, P50, NumberFormat.significant(blocking.sends().p50Ns() / NS_PER_MS));
        put(provider, P99, NumberFormat.significant(blocking.sends().p99Ns() / NS_PER_MS));
    }

    private BenchmarkWorkload workload(String options, double warmupS) throws PerfCommandException {
        return WorkloadOptions.parse(options + " --size 1024 --duration " + durationS + " --warmup " + warmupS / 4
                + " --max-warmup " + warmupS);
    }

    private BenchmarkResult run(String provider, String name, BenchmarkRunner runner, BenchmarkWorkload workload)
            throws Exception {
        String label = provider + "-" + name;
        BenchmarkResult result = runner.run(workload, label, List.of());
        result.writeTo(out.resolve(label + ".json"));
        if (!result.isQuotable()) {
            notes.add(label + ": " + result.caveat());
            exitCode = PerfExitCode.of(result);
        }
        String warmUp = (result.warmUp().isCutShort() ? ", not steady" : "")
                + result.warmUp().stealRemark();
        if (!warmUp.isEmpty()) {
            notes.add(label + ": warm-up of " + Math.round(result.warmUp().seconds()) + " s" + warmUp);
        }
        return result;
    }

    /**
     * Opens connections until there are enough or one fails, and measures the broker's memory.
     *
     * @param broker null if its memory cannot be measured
     */
    void measureIdle(String provider, int port, int count, ProcessHandle broker, boolean isJvm) throws IOException {
        try (IdleAmqpConnections connections = new IdleAmqpConnections(port)) {
            int opened = 0;
            try {
                for (; opened < count; opened++) {
                    connections.add();
                }
            } catch (IOException e) {
                notes.add(provider + ": connection failed: opened=" + opened + " cause=" + e);
            }
            connections.idle(durationS);
            if (broker != null && broker.isAlive()) {
                put(
                        provider,
                        RESIDENT,
                        NumberFormat.significant(
                                ProcessResourceUsage.of(broker.pid()).residentBytes() / MEBI));
                if (isJvm) {
                    put(provider, HEAP, NumberFormat.significant(LiveHeapProbe.liveBytes(broker.pid()) / MEBI));
                }
            }
            put(provider, CONNECTIONS, connections.countResponding() + " of " + count);
        }
    }

    /** Records that a provider has no figures for a part, and lets the others run. */
    void onFailed(String provider, Exception cause) {
        cells.computeIfAbsent(provider, _ -> new HashMap<>());
        notes.add(provider + " was not measured completely: "
                + (cause.getMessage() == null ? cause : cause.getMessage()));
        exitCode = exitCode == PerfExitCode.DONE ? PerfExitCode.FAILED : exitCode;
    }

    private void put(String provider, String row, String figure) {
        cells.computeIfAbsent(provider, _ -> new HashMap<>()).put(row, figure);
    }

    int exitCode() {
        return exitCode;
    }

    /** A column for each provider, then what qualifies the figures. */
    String markdown() {
        List<String> heads = new ArrayList<>(List.of("figure"));
        heads.addAll(cells.keySet());
        TextTable table = new TextTable(heads.toArray(String[]::new));
        for (String row : ROWS) {
            List<String> line = new ArrayList<>(List.of(row));
            cells.values().forEach(figures -> line.add(figures.getOrDefault(row, "-")));
            table.add(line);
        }
        StringBuilder text = new StringBuilder(table.markdown()).append('\n');
        notes.forEach(note -> text.append("- ").append(note).append('\n'));
        return text.toString();
    }
}
