package io.epona.perf.cli;

import io.epona.perf.load.BenchmarkProgressListener;
import io.epona.perf.machine.CpuLimiter;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.ScalingReport;
import io.epona.perf.report.ScalingReport.Section;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.workload.BenchmarkWorkload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code shards} command: emulates scaling out on one machine, by giving each shard a small share of a core. */
@Command(
        name = "shards",
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Emulates scaling out on this machine: CPU time per message, throughput with a CPU limit per shard,"
                        + " skewed keys and cross-shard commits, beside Kafka with as many partitions.")
final class ShardsBenchmarkCommand implements Callable<Integer> {
    private static final String EPONA = "epona";
    private static final int MAX_SHARDS = 16;
    private static final double MIN_QUOTA = 0.01;
    /** How long a CPU limit applies before the measured interval. */
    private static final int SETTLE_S = 2;
    /** Enough for the other shards to have work while one is suspended. */
    private static final String PIPELINED = " --window 16384 --in-flight 16384";

    private static final String KEYS = " --groups 1024 --partitioned";
    private static final String TRANSACTED = " --batch 10 --ack auto";
    private static final String HEADING = """
            # Scaling by shards: an emulation

            All brokers and clients share one machine and one disk. A CPU limit is enforced with SIGSTOP and SIGCONT,
            and exempts the JIT compiler, whose time the columns include. The shards share the sum of their limits and are
            suspended together, as the peer's one process is, except with separate limits or half on one key.
            `x` is the ratio to the provider's first row. CPU time is per message; a transaction has 10.
            """;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--shards",
            paramLabel = "N",
            split = ",",
            defaultValue = "1,2,4",
            description = "Numbers of shards.")
    private List<Integer> shardCounts;

    @Option(names = "--quota", paramLabel = "CORES", defaultValue = "0.1", description = "CPU limit of each shard.")
    private double quota;

    @Option(names = "--rate", paramLabel = "N", defaultValue = "5000", description = "Fixed rate per shard and second.")
    private int rate;

    @Option(names = "--size", defaultValue = "100", description = "Body size in bytes.")
    private String size;

    @Option(names = "--duration", paramLabel = "S", defaultValue = "6", description = "Measured seconds of each run.")
    private double durationS;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "3",
            description = "Warm-up seconds of each run. A broker's first run takes at least 3 times as long.")
    private double warmupS;

    @Option(names = "--peer", paramLabel = "NAME", defaultValue = "kafka", description = "kafka, kafka-nosync or none.")
    private String peer;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "perf-results/shards",
            description = "Directory for shards.md and each run's result.")
    private Path out;

    @Option(names = "--data", paramLabel = "DIR", description = "Parent of the brokers' data directories.")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    private final ScalingReport report = new ScalingReport(HEADING);
    private int exitCode = PerfExitCode.DONE;

    @Override
    public Integer call() throws Exception {
        TreeSet<Integer> counts = new TreeSet<>(shardCounts);
        require(counts.first() >= 1 && counts.last() <= MAX_SHARDS, "shards=" + counts + " allowed=1.." + MAX_SHARDS);
        require(quota >= MIN_QUOTA, "quota=" + quota + " minimum=" + MIN_QUOTA);
        require(rate >= 1, "rate=" + rate + " minimum=1");
        require(
                List.of("kafka", "kafka-nosync", "none").contains(peer),
                "peer=" + peer + " allowed=kafka,kafka-nosync,none");
        // Reports a bad size or duration before a broker starts.
        workload(firstWarmUp(1));
        Files.createDirectories(out);
        for (int count : counts) {
            measureEpona(count, counts);
        }
        if (!peer.equals("none")) {
            measurePeer(counts);
        }
        spec.commandLine().getOut().println(report.markdown() + "\nresult: " + out.resolve("shards.md"));
        spec.commandLine().getOut().flush();
        return exitCode;
    }

    private static void require(boolean isAllowed, String values) throws PerfCommandException {
        if (!isAllowed) {
            throw new PerfCommandException(PerfExitCode.USAGE, "value not allowed: " + values, null);
        }
    }

    private void measureEpona(int count, TreeSet<Integer> counts) throws Exception {
        try (BenchmarkTarget target =
                BenchmarkTarget.start(PresetRegistry.named(EPONA).withShards(count), data)) {
            Measurements measurements = new Measurements(target, EPONA);
            String name = count + (count == 1 ? " shard" : " shards");
            measurements.measure(Section.UNLIMITED, name, KEYS + PIPELINED + firstWarmUp(count));
            measurements.measureLimited(
                    name + " at " + quota, KEYS, CpuLimiter.together(target.processes(), count * quota));
            if (count == 1 && counts.last() > 1) {
                measurements.measureLimited(
                        name + " with the quota of " + counts.last(),
                        KEYS,
                        CpuLimiter.together(target.processes(), counts.last() * quota));
            } else if (count > 1 && count == counts.last()) {
                // A common limit would hide that the busy key's shard bounds the rate.
                measurements.measureLimited(
                        name + " at " + quota + ", separate limits", KEYS, CpuLimiter.each(target.processes(), quota));
                measurements.measureLimited(
                        name + " at " + quota + ", half on one key",
                        KEYS + " --hot-group 50",
                        CpuLimiter.each(target.processes(), quota));
            }
            measurements.measure(Section.CPU, name, KEYS + PIPELINED + fixedRate(count));
            // Transactions run code that is not compiled yet, so their first measurement warms up longer.
            if (count == 1) {
                measurements.measure(Section.COMMITS, name, KEYS + TRANSACTED + warmUp(2));
            } else if (count == counts.higher(1)) {
                measurements.measure(Section.COMMITS, name + ", 10 keys", KEYS + TRANSACTED + warmUp(3));
                measurements.measure(Section.COMMITS, name + ", one key", " --groups 1" + TRANSACTED + warmUp(1));
                target.addClientOption("earlyShardCommits=1");
                measurements.measure(Section.COMMITS, name + ", 10 keys, early commits", KEYS + TRANSACTED + warmUp(1));
            }
        }
    }

    /** One broker, since a partition is no process. Its driver creates a partition per consumer. */
    private void measurePeer(TreeSet<Integer> counts) throws Exception {
        try (BenchmarkTarget target = BenchmarkTarget.start(PresetRegistry.named(peer), data)) {
            Measurements measurements = new Measurements(target, peer);
            for (int count : counts) {
                String name = count + (count == 1 ? " partition" : " partitions");
                String consumers = " --consumers " + count;
                if (count == counts.first()) {
                    measurements.measure(Section.UNLIMITED, name, consumers + PIPELINED + firstWarmUp(2));
                }
                measurements.measure(Section.CPU, name, consumers + PIPELINED + fixedRate(count));
                measurements.measureLimited(
                        name + " at " + quota + " each",
                        consumers,
                        CpuLimiter.together(target.processes(), count * quota));
            }
        } catch (ProviderException e) {
            // Epona's figures stand without the peer's.
            spec.commandLine().getErr().println("perf: " + peer + " was not measured: " + e.getMessage());
        }
    }

    /**
     * Lasts until the measurement is steady. Each shard's JVM compiles for itself, so the limit grows with their
     * number.
     */
    private String firstWarmUp(int count) {
        return warmUp(3) + " --max-warmup " + (4 + 3 * count) * warmupS;
    }

    private String warmUp(int factor) {
        return " --warmup " + factor * warmupS;
    }

    private String fixedRate(int count) {
        return " --rate " + (long) rate * count + warmUp(1);
    }

    private BenchmarkWorkload workload(String options) throws PerfCommandException {
        return WorkloadOptions.parse("--size " + size + " --duration " + durationS + options);
    }

    /** The measurements against one started target. */
    private final class Measurements {
        private final BenchmarkTarget target;
        private final String provider;
        private final BenchmarkRunner runner;

        Measurements(BenchmarkTarget target, String provider) throws Exception {
            this.target = target;
            this.provider = provider;
            runner = new BenchmarkRunner(
                    target, data, spec.commandLine().getParseResult().originalArgs());
        }

        /**
         * The limit begins late in the warm-up: new connections make the JIT of each broker compile again, and a
         * suspended broker compiles nothing.
         *
         * @param limiter is closed afterwards
         */
        void measureLimited(String name, String options, CpuLimiter limiter) throws Exception {
            long unlimitedS = (long) (warmupS * (2 + target.processes().size())) + 1;
            try (limiter) {
                measure(Section.LIMITED, name, options + PIPELINED + " --warmup " + (unlimitedS + SETTLE_S), tick -> {
                    if (Math.round(tick.elapsedMs() / 1e3) >= unlimitedS) {
                        limiter.start();
                    }
                });
            }
        }

        void measure(Section section, String name, String options) throws Exception {
            measure(section, name, options, _ -> {});
        }

        private void measure(Section section, String name, String options, BenchmarkProgressListener listener)
                throws Exception {
            String label = provider + ", " + name;
            BenchmarkResult result = runner.run(workload(options), label, List.of(listener));
            String file = (section + " " + label).toLowerCase(Locale.ROOT).replaceAll("[ ,]+", "-");
            result.writeTo(out.resolve(file + ".json"));
            report.add(section, provider, result);
            // After each measurement, so that an interrupted benchmark leaves what it has measured.
            Files.writeString(out.resolve("shards.md"), report.markdown());
            String problem = result.deliveryCheck().isGood()
                    ? ""
                    : " " + result.deliveryCheck().text();
            spec.commandLine()
                    .getErr()
                    .println(file + ": " + NumberFormat.rate(result.throughput().receivedPerS()) + "/s" + problem);
            spec.commandLine().getErr().flush();
            if (exitCode != PerfExitCode.NOT_VERIFIED && PerfExitCode.of(result) != PerfExitCode.DONE) {
                exitCode = PerfExitCode.of(result);
            }
        }
    }
}
