package io.epona.server.cli;

import com.sun.management.OperatingSystemMXBean;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.CliExitCode;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * The runs from which the launcher makes its caches. A plain broker, and then a secured one, serve {@link TrainingLoad}
 * and the common commands, all in this JVM and on loopback. A step that fails ends the run, and the cache has what was
 * recorded until then.
 */
final class TrainingRun {
    static final String COMPLETE = "training is complete";

    private static final long LIMIT_MINUTES = 10;
    private static final long MIN_CLUSTER_MEMORY = 1_500L << 20;
    private static final int LOAD_ROUNDS = 200;
    private static final int CLUSTER_ROUNDS = 25;
    private static final int PORTS_PER_NODE = 10;
    private static final String SEGMENT_LENGTH = "8388608";

    /** The run has the lowest priority, and may get little CPU time. */
    private static final String TIMEOUT = "connectTimeoutMs=120000";

    private static final List<String> COMMANDS = List.of(
            "send queue://commands --count 1",
            "status",
            "status --json",
            "destinations list",
            "connections list",
            "messages browse queue://commands",
            "receive queue://commands --count 1");

    private TrainingRun() {}

    /**
     * @param arguments the purpose and a new directory. A run for {@code classes} is brief. One for {@code profiles}
     *     has load, and its secured broker is a cluster that changes its leader, if the memory suffices.
     */
    public static void main(String[] arguments) throws IOException {
        CompletableFuture.delayedExecutor(LIMIT_MINUTES, TimeUnit.MINUTES)
                .execute(() -> Runtime.getRuntime().halt(CliExitCode.FAILED));
        boolean isLoaded = arguments[0].equals("profiles");
        Path directory = Path.of(arguments[1]).toAbsolutePath();
        int port = Ports.next();
        PipedOutputStream input = new PipedOutputStream();
        System.setIn(new PipedInputStream(input));
        // If the training thread began to initialize SLF4J, the broker could get a substitute for its logger, and fail.
        EponaCli.setLoggingProperties();
        LoggerFactory.getILoggerFactory();
        Thread.ofPlatform().name("epona-training").start(() -> {
            try (input) {
                trainPlain(url("epona", List.of(port)), isLoaded ? LOAD_ROUNDS : 1);
                trainSecured(directory.resolve("secured"), isLoaded && hasMemoryForCluster() ? 3 : 1);
                System.out.println(COMPLETE);
            } catch (Exception e) {
                System.err.println("training is incomplete: cause=" + e);
            }
        });
        // The environment's settings are for the real broker: this one must not join its cluster or take its ports.
        EponaCli.runAndExit(
                Map.of("EPONA_HTTP_PORT", "0", "EPONA_JOURNAL_SEGMENT_LENGTH", SEGMENT_LENGTH),
                "run",
                "--until-stdin-ends",
                "--port",
                Integer.toString(port),
                "--data",
                directory.resolve("data").toString());
    }

    private static boolean hasMemoryForCluster() {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return system.getTotalMemorySize() >= MIN_CLUSTER_MEMORY;
    }

    /** Repeats the first address: only with several does the client wait for a broker to start. */
    private static String url(String scheme, List<Integer> ports) {
        return Stream.concat(ports.stream(), Stream.of(ports.getFirst()))
                .map(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(",", scheme + "://", "?" + TIMEOUT));
    }

    private static void trainPlain(String url, int rounds) throws Exception {
        TrainingLoad.run(new EponaConnectionFactory(url), rounds);
        COMMANDS.forEach(command -> execute(command, "--url", url));
        execute("--version");
        execute("status --help");
    }

    private static void trainSecured(Path directory, int nodeCount) throws Exception {
        boolean isCluster = nodeCount > 1;
        int port = Ports.nextRange(nodeCount * PORTS_PER_NODE);
        execute("init --port " + port + (isCluster ? " --nodes " + nodeCount : ""), directory.toString());
        List<Integer> ports = Stream.iterate(port, next -> next + PORTS_PER_NODE)
                .limit(nodeCount)
                .toList();
        String trust = directory.resolve("certificates/authority.pem").toString();
        String url = url("epona+tls", ports) + "&tlsTrust="
                + URLEncoder.encode(trust, StandardCharsets.UTF_8).replace("+", "%20");
        Path password = directory.resolve("admin.password");
        String[] login = {"--url", url, "--user", "admin", "--password-file", password.toString()};
        EponaConnectionFactory factory = new EponaConnectionFactory(
                url, "admin", Files.readString(password).strip());
        List<BrokerSignals> nodes = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            try {
                for (int node = 0; node < nodeCount; node++) {
                    Path own = isCluster ? directory.resolve("node-" + node) : directory;
                    nodes.add(startNode(own.resolve("epona.properties"), threads));
                }
                TrainingLoad.run(factory, isCluster ? CLUSTER_ROUNDS : 1);
                if (isCluster) {
                    execute("cluster step-down", login);
                    TrainingLoad.run(factory, CLUSTER_ROUNDS);
                }
                COMMANDS.forEach(command -> execute(command, login));
            } finally {
                nodes.forEach(node -> threads.execute(node::stop));
            }
        }
    }

    private static BrokerSignals startNode(Path file, ExecutorService threads) throws ConfigException {
        execute("run --print-config --config", file.toString());
        ServerConfiguration configuration =
                ServerConfiguration.read(file, Map.of()).override(ConfigKey.SEGMENT_LENGTH, SEGMENT_LENGTH);
        BrokerSignals signals = new BrokerSignals();
        threads.submit(() -> new BrokerProcessRunner(configuration, false, false)
                .run(signals, new PrintWriter(System.out, true), new PrintWriter(System.err, true)));
        return signals;
    }

    /** @param words are split at spaces, unlike the arguments that follow them */
    private static void execute(String words, String... arguments) {
        int exitCode = EponaCli.execute(
                Stream.concat(Stream.of(words.split(" ")), Stream.of(arguments)).toArray(String[]::new));
        if (exitCode != CliExitCode.OK && exitCode != CliExitCode.INCOMPLETE) {
            throw new IllegalStateException("command failed: command=" + words + " exitCode=" + exitCode);
        }
    }
}
