package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.cluster.AeronAgreement;
import io.epona.harness.Jdk;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliResult;
import io.epona.system.jvm.QuickJvm;
import io.epona.system.model.ModelBroker;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import io.epona.testing.production.ProductionConditions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Three node processes with small logs, or a single broker in their place. Used by one thread at a time. */
public final class ProcessCluster implements AutoCloseable {
    private static final int SIZE = 3;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(90);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    /** No fault excuses these log lines. */
    private static final List<String> BUGS =
            List.of("audit failed:", "request failed:", "A task raised an exception", "Exception in thread \"");

    public final List<ClusterNodeProcess> nodes = new ArrayList<>();

    private final Path directory;
    private final Path memory;
    private final boolean isIsolated;
    private boolean isSecured;
    private ClusterNodeProcess leader;

    /** @param isIsolated whether this process has its own namespaces, so that each node gets an address and a disk */
    ProcessCluster(Path directory, boolean isIsolated) throws IOException {
        this(directory, isIsolated, SIZE);
    }

    /** @param size 1 for a broker without replication */
    public ProcessCluster(Path directory, boolean isIsolated, int size) throws IOException {
        this(directory, isIsolated, size, number -> isIsolated ? "127.0.0.1" + number : "127.0.0.1");
    }

    /** @param hosts of the members, by their numbers */
    ProcessCluster(Path directory, boolean isIsolated, int size, IntFunction<String> hosts) throws IOException {
        this.directory = directory;
        this.isIsolated = isIsolated;
        memory = Files.createTempDirectory(Files.isWritable(SHARED_MEMORY) ? SHARED_MEMORY : directory, "epona");
        for (int number = 0; number < size; number++) {
            ClusterNodeProcess node = new ClusterNodeProcess(number, hosts.apply(number), directory, size > 1);
            Files.createDirectories(node.disk);
            node.install(java(node, QuickJvm.options()));
            nodes.add(node);
        }
    }

    /** The command that runs a node's JVM. The options name the class path. */
    List<String> java(ClusterNodeProcess node, List<String> options) {
        List<String> command = new ArrayList<>(isIsolated ? Firewall.prefix(node) : List.of());
        command.addAll(List.of(
                Jdk.tool("java"),
                "-ea",
                "-Xmx" + (isSecured ? ProductionConditions.HEAP_MIB : 512) + "m",
                "-XX:+UseSerialGC"));
        command.add("-Daeron.dir=" + memory.resolve("aeron"));
        command.addAll(AeronAgreement.JVM_FLAGS);
        command.addAll(options);
        return command;
    }

    /**
     * Gives the nodes the users, permissions, certificate and heap of {@link ProductionConditions}. Call it before
     * {@link #start}.
     */
    public void secure() {
        isSecured = true;
        for (ClusterNodeProcess node : nodes) {
            node.install(java(node, QuickJvm.options()));
            node.secure();
        }
    }

    /** Starts all nodes for the first time. */
    void start(int heartbeatTimeoutMs, boolean isTls) throws IOException {
        List<String> settings = new ArrayList<>(List.of(
                "cluster.heartbeatTimeoutMs=" + heartbeatTimeoutMs,
                "cluster.logLength=67108864",
                // As between machines, so that datagrams travel in batches.
                "cluster.mtu=1408",
                "journal.segmentLength=1048576",
                "limits.transaction=2000",
                "transactions.timeoutMs=86400000",
                "resumeGraceMs=60000"));
        if (isTls) {
            settings.addAll(createCertificates());
        }
        start(settings);
    }

    /** Starts all nodes for the first time, with these settings besides the members and the logins. */
    public void start(List<String> ownSettings) throws IOException {
        List<String> settings = new ArrayList<>(ownSettings);
        if (isReplicated()) {
            settings.add(nodes.stream()
                    .map(node -> node.member.host() + ":" + node.member.port())
                    .collect(Collectors.joining(",", "cluster.members=", "")));
            if (isSecured && ownSettings.stream().noneMatch(line -> line.startsWith("cluster.tls."))) {
                settings.add("cluster.tls.required=false");
            }
        }
        if (isSecured) {
            settings.addAll(ProductionConditions.configLines());
        }
        Files.write(directory.resolve("epona.conf"), settings);
        for (ClusterNodeProcess node : nodes) {
            node.start();
        }
    }

    public boolean isReplicated() {
        return nodes.size() > 1;
    }

    /** The one that all nodes share, if they use TLS. */
    Path certificate() {
        return directory.resolve("certificates").resolve("broker.pem");
    }

    private List<String> createCertificates() {
        Path certificates = certificate().getParent();
        List<String> command =
                new ArrayList<>(List.of("certificate", "create", "--directory", certificates.toString()));
        nodes.forEach(node -> command.addAll(List.of("--host", node.member.host())));
        CliResult created = CliResult.run("", command.toArray(String[]::new));
        assertEquals(0, created.exitCode(), created::toString);
        return List.of(
                "cluster.tls.certificate=" + certificate(),
                "cluster.tls.trust=" + certificates.resolve("authority.pem"));
    }

    List<Integer> ports() {
        return nodes.stream().map(node -> node.clientPort).toList();
    }

    public String uri() {
        return ModelBroker.uri(ports());
    }

    /** @param options the query of the URI; may be empty */
    EponaConnectionFactory factory(String options) {
        return isSecured
                ? new EponaConnectionFactory(
                        LoopbackTls.secure(uri() + options), Login.APPLICATION.user(), Login.PASSWORD)
                : new EponaConnectionFactory(uri() + options);
    }

    /** The leader at the end of the last {@link #awaitRejoin}. */
    public ClusterNodeProcess leader() {
        return leader;
    }

    List<ClusterNodeProcess> others(ClusterNodeProcess node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    /** Runs a command against the cluster, as its operator if it is secured. */
    CliResult command(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", isSecured ? LoopbackTls.secure(uri()) : uri()));
        if (isSecured) {
            all.addAll(
                    List.of("--user", Login.OPERATOR.user(), "--password-file=" + ProductionConditions.passwordFile()));
        }
        return CliResult.run("", all.toArray(String[]::new));
    }

    /** Fails at the deadline, or as soon as a node exits unexpectedly. */
    public void await(String what, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (true) {
            nodes.forEach(ClusterNodeProcess::checkAlive);
            if (condition.getAsBoolean()) {
                return;
            }
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                throw new AssertionError(
                        "timed out waiting until " + what + (isReplicated() ? ": nodes=" + statuses() : ""));
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    /** Keeps a fault active for this long. */
    public void hold(long durationMs) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
        await("the fault is over", () -> System.nanoTime() - endNs >= 0);
    }

    /** Waits until all nodes are leader or follower in one term, and have what the leader had when they first were. */
    public void awaitRejoin() {
        if (!isReplicated()) {
            leader = nodes.getFirst();
            await("the broker is ready", () -> leader.get("/health/ready").isPresent());
            return;
        }
        await("all nodes have rejoined", () -> isWhole(0));
        long position = NodeStatus.of(leader).logPosition();
        await("all nodes have caught up", () -> isWhole(position));
    }

    private boolean isWhole(long position) {
        List<NodeStatus> statuses = statuses();
        for (NodeStatus status : statuses) {
            assertEquals("", status.alarm(), () -> "divergence alarm: nodes=" + statuses);
        }
        List<NodeStatus> leaders =
                statuses.stream().filter(NodeStatus::isLeader).toList();
        if (leaders.size() != 1) {
            return false;
        }
        leader = nodes.get(statuses.indexOf(leaders.getFirst()));
        return statuses.stream()
                .allMatch(status -> status.isInClusterOf(leaders.getFirst()) && status.logPosition() >= position);
    }

    private List<NodeStatus> statuses() {
        return nodes.stream().map(NodeStatus::of).toList();
    }

    /** How many lines of all logs contain a text. */
    int countLogged(String text) {
        return nodes.stream().mapToInt(node -> node.logged(text).size()).sum();
    }

    public void checkLogs() {
        for (ClusterNodeProcess node : nodes) {
            BUGS.forEach(bug -> assertEquals(List.of(), node.logged(bug), node + " has logged a bug"));
        }
    }

    /** Kills the nodes. Their logs and data stay. */
    @Override
    public void close() throws IOException {
        nodes.forEach(ClusterNodeProcess::destroy);
        SystemCommands.deleteTree(memory);
    }
}
