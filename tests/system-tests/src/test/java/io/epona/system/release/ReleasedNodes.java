package io.epona.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.cluster.AeronAgreement;
import io.epona.demo.ConditionPoller;
import io.epona.harness.Ports;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ClusterNodeConfigurer;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shard.SupervisorThread;
import io.epona.system.jvm.QuickJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * The nodes or shards of an archive, at the addresses that their data records. Those are the names {@code node0.test}
 * and so on, with fixed ports. A scenario therefore runs in a JVM of its own, whose hosts file gives the names loopback
 * addresses that no other test has.
 */
final class ReleasedNodes {
    private static final int MAX_NODES = 5;
    private static final long STEP_TIMEOUT_MS = 60_000;
    private static final long SCENARIO_TIMEOUT_MS = 120_000;

    private final Path directory;
    private final String archive;
    private final List<BrokerNode> running = new ArrayList<>();
    private final List<SupervisorThread> supervisors = new CopyOnWriteArrayList<>();

    /** Needs a constructor without parameters. */
    interface Scenario {
        void run(ReleasedNodes nodes) throws Exception;
    }

    private ReleasedNodes(Path directory, String archive) {
        this.directory = directory;
        this.archive = archive;
    }

    /** Unpacks an archive, and fails if the scenario fails on it. */
    static void run(Class<? extends Scenario> scenario, String archive, Path directory)
            throws IOException, InterruptedException {
        ReleasedData.unpack(archive, directory);
        int unique = Ports.next();
        List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (int node = 0; node < MAX_NODES; node++) {
            hosts.add("127." + unique / 256 + "." + unique % 256 + "." + (node + 1) + " " + host(node));
        }
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.addAll(AeronAgreement.JVM_FLAGS);
        options.addAll(List.of(
                "-Xmx768m",
                "-Daeron.dir=" + directory.resolve("aeron"),
                "-Djdk.net.hosts.file=" + Files.write(directory.resolve("hosts"), hosts)));
        try (CliProcess process = CliProcess.startJvm(
                options, ReleasedNodes.class.getName(), scenario.getName(), archive, directory.toString())) {
            ConditionPoller.await(() -> ProcessHandle.of(process.pid()).isEmpty(), SCENARIO_TIMEOUT_MS);
            assertEquals(
                    0,
                    process.exitCode(),
                    () -> String.join("\n", process.out()) + "\n" + String.join("\n", process.err()));
        }
    }

    /** @param arguments the scenario's class, the archive's name, and the directory with its files */
    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            LoggerFactory.getLogger(ReleasedNodes.class).error("scenario failed", failure);
            Runtime.getRuntime().halt(1);
        });
        ReleasedNodes nodes = new ReleasedNodes(Path.of(arguments[2]), arguments[1]);
        Class.forName(arguments[0])
                .asSubclass(Scenario.class)
                .getDeclaredConstructor()
                .newInstance()
                .run(nodes);
        nodes.stopAll();
        System.exit(0);
    }

    static String host(int node) {
        return "node" + node + ".test";
    }

    static String uri(int... nodes) {
        return IntStream.of(nodes)
                .mapToObj(node -> host(node) + ":9667")
                .collect(Collectors.joining(",", "epona://", ""));
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        assertTrue(ConditionPoller.await(condition, STEP_TIMEOUT_MS), what);
    }

    /** Runs a command line, which is split at spaces. */
    static CliResult command(String line) {
        return CliResult.run("", line.split(" "));
    }

    boolean isOfBuild(String commit) {
        return archive.startsWith(commit);
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    Path data(int node) {
        return file("node" + node);
    }

    /** Starts a broker without a supervisor on a node's directory, with settings besides those of all archives. */
    BrokerNode start(int node, String... settings) throws IOException, ConfigException {
        ServerConfiguration configuration = configure(node, settings);
        BrokerBuilder builder = BrokerConfigurer.builder(configuration);
        return add(
                configuration.has(ConfigKey.CLUSTER_MEMBERS)
                        ? ClusterNodeConfigurer.start(configuration, builder, _ -> {})
                        : BrokerNode.start(builder, _ -> {}));
    }

    BrokerNode startSupervised(int node, String... settings) throws IOException, ConfigException {
        ServerConfiguration configuration = configure(node, settings);
        return add(BrokerNode.start(
                BrokerConfigurer.builder(configuration),
                broker -> supervisors.add(SupervisorThread.start(broker, configuration))));
    }

    private BrokerNode add(BrokerNode node) {
        running.add(node);
        return node;
    }

    private ServerConfiguration configure(int node, String... settings) throws IOException, ConfigException {
        List<String> lines = new ArrayList<>(ReleasedData.SETTINGS);
        lines.addAll(List.of("data=" + data(node), "host=" + host(node), "port=9667", "http.port=-1"));
        lines.addAll(List.of(settings));
        return ServerConfiguration.read(Files.write(file("node" + node + ".properties"), lines), Map.of());
    }

    List<BrokerNode> running() {
        return List.copyOf(running);
    }

    /** Waits until this many brokers serve clients. */
    void awaitServing(int count) throws InterruptedException {
        await("brokers serve: count=" + count, () -> {
            running.forEach(node -> assertEquals(Optional.empty(), node.failure()));
            return running.stream().filter(node -> node.serving().isPresent()).count() == count;
        });
    }

    void stopAll() {
        supervisors.forEach(SupervisorThread::close);
        supervisors.clear();
        for (BrokerNode node : running) {
            node.close();
            assertEquals(Optional.empty(), node.failure());
        }
        running.clear();
    }
}
