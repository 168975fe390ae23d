package io.epona.perf.cli;

import io.epona.perf.isolation.ShardIsolationBenchmark;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ReflectiveEponaAdmin;
import io.epona.perf.workload.BenchmarkWorkload;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code shard-isolation} command: measures how much the trouble of one shard delays the keys of another. */
@Command(
        name = "shard-isolation",
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Starts two Epona shards and measures a bystander on one of them, first idle, then while the other"
                        + " is frozen or hands over its backlog.")
final class ShardIsolationBenchmarkCommand implements Callable<Integer> {
    /** For how many times the idle phase the bystander runs beside the move. */
    private static final int MOVE_PHASES = 5;

    @Spec
    private CommandSpec spec;

    @Mixin
    private OutputOptions output;

    @Option(names = "--backlog", paramLabel = "N", defaultValue = "1000000", description = "Messages on each shard.")
    private long backlog;

    @Option(names = "--duration", paramLabel = "S", defaultValue = "10", description = "Seconds of each idle phase.")
    private int durationS;

    @Option(names = "--warmup", paramLabel = "S", defaultValue = "15", description = "Warm-up seconds of each run.")
    private int warmupS;

    @Option(names = "--data", paramLabel = "DIR", description = "Parent of the brokers' data directories.")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    @Override
    public Integer call() throws Exception {
        if (backlog < 1 || durationS < 1) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "value not allowed: backlog=" + backlog + " duration=" + durationS + " minimum=1",
                    null);
        }
        BenchmarkWorkload fullSpeed = bystander("--window 256", 2 * durationS + 1);
        BenchmarkWorkload paced = bystander("--window 256 --rate 1000", (1 + MOVE_PHASES) * durationS);
        try (BenchmarkTarget target =
                        BenchmarkTarget.start(PresetRegistry.named("epona").withShards(2), data);
                ReflectiveEponaAdmin admin = ReflectiveEponaAdmin.connect(
                        target.broker().orElseThrow().factory())) {
            ShardIsolationBenchmark benchmark = new ShardIsolationBenchmark(target, admin, durationS);
            benchmark.freeze(fullSpeed);
            benchmark.move(paced, backlog);
            output.report("epona-perf-shard-isolation/1", spec, benchmark.figures(), target.describe(), data);
            return benchmark.isVerified() ? PerfExitCode.DONE : PerfExitCode.NOT_VERIFIED;
        }
    }

    private BenchmarkWorkload bystander(String load, int seconds) throws PerfCommandException {
        return WorkloadOptions.parse(load + " --size 100 --groups 1 --warmup " + warmupS + " --duration " + seconds);
    }
}
