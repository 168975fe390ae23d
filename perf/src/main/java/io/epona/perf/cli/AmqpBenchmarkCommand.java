package io.epona.perf.cli;

import static io.epona.perf.cli.PerfCommandException.require;

import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProviderPreset;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code amqp} command: compares Epona, Artemis and RabbitMQ over AMQP 1.0. */
@Command(
        name = "amqp",
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Compares Epona, Artemis and RabbitMQ over AMQP 1.0, all with fsync and Qpid JMS: the rate with 256"
                        + " unconfirmed sends, the latency of a blocking send, and the memory of idle connections.")
final class AmqpBenchmarkCommand implements Callable<Integer> {
    private static final String EPONA = "epona-amqp";
    private static final String RABBITMQ = "rabbitmq-amqp";
    private static final List<String> PROVIDERS = List.of(EPONA, "artemis-amqp", RABBITMQ);

    /** The number of connections that a broker with the default settings admits. */
    private static final int DEFAULT_CONNECTION_LIMIT = 10_000;

    private static final int MAX_CONNECTIONS = 500_000;

    @Spec
    private CommandSpec spec;

    @Option(names = "--providers", paramLabel = "NAME", split = ",", description = "The brokers to measure.")
    private List<String> providers = PROVIDERS;

    @Option(names = "--duration", paramLabel = "S", defaultValue = "10", description = "Measured seconds of each run.")
    private double durationS;

    @Option(
            names = "--max-warmup",
            paramLabel = "S",
            defaultValue = "40",
            description = "Limit for a broker's first warm-up, which waits for a steady rate. The second gets half.")
    private double maxWarmupS;

    @Option(
            names = "--connections",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Idle connections; 0 skips that run.")
    private int connections;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            defaultValue = "512",
            description = "Heap of a Java broker with idle connections.")
    private int heapMib;

    @Option(
            names = "--client-option",
            paramLabel = "NAME=VALUE",
            description = "An option of Qpid JMS, for all brokers; may be repeated.")
    private List<String> clientOptions = new ArrayList<>();

    @Option(
            names = "--rabbitmq",
            paramLabel = "FILE",
            description = "The rabbitmq-server to start, 4.0 or later (default: the one on the PATH).")
    private Path rabbitMq;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "perf-results/amqp",
            description = "Directory for amqp.md and each run's result.")
    private Path out;

    @Option(names = "--data", paramLabel = "DIR", description = "Parent of the brokers' data directories.")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    @Override
    public Integer call() throws Exception {
        require(PROVIDERS.containsAll(providers), "providers=" + providers + " allowed=" + PROVIDERS);
        require(
                connections >= 0 && connections <= MAX_CONNECTIONS,
                "connections=" + connections + " allowed=0.." + MAX_CONNECTIONS);
        require(heapMib >= 1, "heap=" + heapMib + " minimum=1");
        AmqpComparison comparison = new AmqpComparison(out, durationS, maxWarmupS);
        comparison.checkLengths();
        Files.createDirectories(out);
        for (String provider : providers) {
            try {
                measure(PresetRegistry.named(provider).withRabbitMq(rabbitMq), comparison);
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                comparison.onFailed(provider, e);
            }
            // After each broker, so that an interrupted benchmark leaves what it has measured.
            Files.writeString(out.resolve("amqp.md"), comparison.markdown());
        }
        print(spec.commandLine().getOut(), comparison.markdown() + "result: " + out.resolve("amqp.md"));
        return comparison.exitCode();
    }

    private void measure(ProviderPreset preset, AmqpComparison comparison) throws Exception {
        String name = preset.name();
        print(spec.commandLine().getErr(), name + ": sends");
        try (BenchmarkTarget target = BenchmarkTarget.start(preset, data)) {
            for (String option : clientOptions) {
                target.addClientOption(option);
            }
            comparison.measureSends(
                    name,
                    new BenchmarkRunner(
                            target, data, spec.commandLine().getParseResult().originalArgs()));
        }
        if (connections > 0) {
            print(spec.commandLine().getErr(), name + ": idle connections");
            boolean isJvm = !name.equals(RABBITMQ);
            try (BenchmarkTarget target = BenchmarkTarget.start(isJvm ? forIdle(preset) : preset, data)) {
                int port = URI.create(target.broker().orElseThrow().factory().url())
                        .getPort();
                comparison.measureIdle(
                        name, port, connections, target.processes().getFirst(), isJvm);
            }
        }
    }

    /** Only Epona has a default limit of connections. */
    private ProviderPreset forIdle(ProviderPreset preset) throws ProviderException {
        ProviderPreset limited = preset.withJvmOption("-Xms" + heapMib + "m").withJvmOption("-Xmx" + heapMib + "m");
        return preset.name().equals(EPONA)
                ? limited.with(Map.of(
                        "limits.connections", Integer.toString(Math.max(DEFAULT_CONNECTION_LIMIT, connections + 1))))
                : limited;
    }

    private static void print(PrintWriter writer, String text) {
        writer.println(text);
        writer.flush();
    }
}
