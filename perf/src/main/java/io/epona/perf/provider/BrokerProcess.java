package io.epona.perf.provider;

import io.epona.harness.ChildProcess;
import io.epona.harness.Ports;
import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.machine.ProcessResourceUsage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A broker that runs as a child process, or as one per cluster node. The children exit with this process. Not
 * thread-safe.
 */
public final class BrokerProcess implements AutoCloseable {
    private static final long START_LIMIT_NS = TimeUnit.SECONDS.toNanos(180);
    private static final long STOP_LIMIT_S = 20;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A broker that is slow to start is polled less often, which still measures its start to within 1 %. */
    private static final int POLLS_PER_ELAPSED = 100;
    /** How long a graceful shutdown may take before standard input is closed, which ends a peer at once. */
    private static final long GRACE_S = 2;

    private static final int CONNECT_LIMIT_MS = 1_000;
    private static final int LOG_LINES = 5;

    /** Log lines reported for a crashed broker; enough to include the cause. */
    private static final int FAILURE_LINES = 60;

    private static final int KILLED = 137;

    private final ProviderPreset preset;
    private final BrokerLaunchSpec launch;
    private final Path directory;
    private final int port;
    private final List<ChildProcess> nodes = new ArrayList<>();
    private final List<ChildProcess> helpers = new ArrayList<>();
    private final ConnectionFactorySpec factory;
    private final Map<String, String> environment;
    private double readyMs;

    private BrokerProcess(
            ProviderPreset preset,
            BrokerLaunchSpec launch,
            Path directory,
            int port,
            ConnectionFactorySpec factory,
            Map<String, String> environment) {
        this.preset = preset;
        this.launch = launch;
        this.directory = directory;
        this.port = port;
        this.factory = factory;
        this.environment = environment;
    }

    /**
     * Starts an empty broker and waits until a client can connect.
     *
     * @param directory an empty data directory
     * @throws ProviderException with the tail of the broker's output, if it does not start
     */
    public static BrokerProcess start(ProviderPreset preset, Path directory) throws ProviderException, IOException {
        return start(preset, directory, Map.of());
    }

    /** As {@link #start(ProviderPreset, Path)}, with further environment variables. */
    static BrokerProcess start(ProviderPreset preset, Path directory, Map<String, String> environment)
            throws ProviderException, IOException {
        int port = Ports.nextRange(preset.portCount());
        BrokerLaunchSpec launch = preset.launch(directory, port);
        // Create the factory first, so that the startup time excludes loading the client.
        ConnectionFactorySpec factory = preset.factory(directory, port);
        BenchmarkDriver driver = factory.createDriver();
        long startNs = System.nanoTime();
        BrokerProcess broker = new BrokerProcess(preset, launch, directory, port, factory, environment);
        try {
            for (List<String> helper : launch.helpers()) {
                broker.helpers.add(broker.startProcess(helper, broker.log(0)));
            }
            for (int node = 0; node < launch.commands().size(); node++) {
                broker.nodes.add(broker.startNode(node));
            }
            broker.awaitPort(startNs + START_LIMIT_NS);
            broker.awaitConnection(driver, startNs + START_LIMIT_NS);
            broker.readyMs = (System.nanoTime() - startNs) / 1e6;
            while (!broker.isInSync()) {
                broker.pause(startNs + START_LIMIT_NS, null);
            }
            return broker;
        } catch (ProviderException | IOException | RuntimeException e) {
            broker.stop();
            throw e;
        }
    }

    private ChildProcess startNode(int node) throws IOException {
        return startProcess(launch.commands().get(node), log(node));
    }

    private ChildProcess startProcess(List<String> command, Path log) throws IOException {
        ProcessBuilder builder = ChildProcess.withoutEponaVariables(new ProcessBuilder(command));
        builder.environment().putAll(environment);
        return ChildProcess.start(builder, log);
    }

    private Path log(int node) {
        return directory.resolve("broker" + node + ".log");
    }

    private void awaitPort(long limitNs) throws ProviderException {
        while (leaderIndex() < 0) {
            pause(limitNs, null);
        }
    }

    /** The node that accepts clients, or -1 if none does. */
    private int leaderIndex() {
        for (int node = 0; node < nodes.size(); node++) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + node), CONNECT_LIMIT_MS);
                return node;
            } catch (IOException _) {
                // Try the next node.
            }
        }
        return -1;
    }

    private boolean isInSync() throws IOException {
        for (int node = 0; node < nodes.size(); node++) {
            if (Files.readString(log(node)).contains(launch.readyText())) {
                return true;
            }
        }
        return false;
    }

    /** The number of broker processes. */
    public int nodeCount() {
        return nodes.size();
    }

    /**
     * Ends or freezes the node that accepts clients, without waiting.
     *
     * @return its index, or -1 if there was none
     */
    public int harmLeader(LeaderFault fault) throws IOException, InterruptedException {
        int node = leaderIndex();
        if (node >= 0) {
            fault.apply(nodes.get(node));
        }
        return node;
    }

    /**
     * Ends a single broker and starts it again on its data.
     *
     * @param isKilled false for a graceful shutdown
     * @return the milliseconds from the start of the new process until it accepts connections
     */
    public double restart(boolean isKilled) throws IOException, InterruptedException, ProviderException {
        ChildProcess former = nodes.getFirst();
        if (isKilled) {
            former.sendKill();
        } else {
            former.sendTerminate();
        }
        if (former.awaitExit(TimeUnit.NANOSECONDS.toMillis(START_LIMIT_NS)).isEmpty()) {
            throw new ProviderException("broker did not stop: provider=" + preset.name());
        }
        long startNs = System.nanoTime();
        restartNode(0);
        awaitPort(startNs + START_LIMIT_NS);
        return (System.nanoTime() - startNs) / 1e6;
    }

    /** Restarts a node, and first kills it if it has not ended. */
    public void restartNode(int node) throws IOException {
        nodes.get(node).kill();
        nodes.set(node, startNode(node));
    }

    private void awaitConnection(BenchmarkDriver driver, long limitNs) throws ProviderException {
        while (true) {
            try {
                driver.checkReady();
                return;
            } catch (Exception e) {
                pause(limitNs, e);
            }
        }
    }

    private void pause(long limitNs, Exception last) throws ProviderException {
        boolean isAlive = nodes.stream().allMatch(ChildProcess::isAlive);
        if (!isAlive || System.nanoTime() - limitNs >= 0) {
            throw new ProviderException(
                    "broker did not start: provider=" + preset.name() + " alive=" + isAlive + " last=" + last
                            + " output=" + lastOutput(LOG_LINES, " | "),
                    last);
        }
        long elapsedNs = System.nanoTime() - (limitNs - START_LIMIT_NS);
        LockSupport.parkNanos(Math.max(POLL_NS, elapsedNs / POLLS_PER_ELAPSED));
    }

    private String lastOutput(int limit, String separator) {
        List<String> last = new ArrayList<>();
        try {
            for (int node = 0; node < nodes.size(); node++) {
                List<String> lines = Files.readAllLines(log(node));
                last.addAll(lines.subList(Math.max(0, lines.size() - limit), lines.size()));
            }
            return String.join(separator, last);
        } catch (IOException e) {
            return "not readable: " + e.getMessage();
        }
    }

    /** Milliseconds from the start of the process until a client had connected. */
    public double readyMs() {
        return readyMs;
    }

    /** The process id of the broker, or of its first node. */
    public long pid() {
        return nodes.getFirst().pid();
    }

    /** The directory with the broker's data and output. */
    public Path directory() {
        return directory;
    }

    /** One process per node. */
    public List<ProcessHandle> processes() {
        return nodes.stream().map(ChildProcess::handle).toList();
    }

    /** The specification of a connection factory for this broker. */
    public ConnectionFactorySpec factory() {
        return factory;
    }

    /** The total resource usage of all nodes so far. */
    public ProcessResourceUsage usage() throws IOException {
        ProcessResourceUsage sum = new ProcessResourceUsage(System.nanoTime(), 0, 0);
        for (ChildProcess node : nodes) {
            ProcessResourceUsage usage = ProcessResourceUsage.of(node.pid());
            sum = new ProcessResourceUsage(
                    usage.atNs(), sum.cpuNs() + usage.cpuNs(), sum.residentBytes() + usage.residentBytes());
        }
        return sum;
    }

    /** Describes the broker for the result file. */
    public Map<String, Object> describe() {
        Map<String, Object> map = new LinkedHashMap<>(factory.describe());
        map.put("preset", preset.name());
        map.put("description", preset.description());
        map.put("durability", preset.durability());
        map.put("settings", launch.settings());
        return map;
    }

    /**
     * Stops the broker and waits for its processes to exit.
     *
     * @throws IllegalStateException with the tail of the broker's output, if it had exited unexpectedly
     */
    @Override
    public void close() {
        boolean hasFailed = nodes.stream().anyMatch(node -> !node.isAlive() && node.exitCode() != KILLED);
        stop();
        if (hasFailed) {
            throw new IllegalStateException("broker exited unexpectedly: provider=" + preset.name() + " output="
                    + lastOutput(FAILURE_LINES, System.lineSeparator()));
        }
    }

    private void stop() {
        List<ChildProcess> all = new ArrayList<>(nodes);
        all.addAll(helpers);
        List<ProcessHandle> descendants =
                all.stream().flatMap(process -> process.handle().descendants()).toList();
        all.forEach(ChildProcess::sendTerminate);
        try {
            awaitExit(all, GRACE_S);
            all.forEach(ChildProcess::closeInput);
            awaitExit(all, STOP_LIMIT_S);
            all.forEach(ChildProcess::sendKill);
            awaitExit(all, STOP_LIMIT_S);
        } catch (InterruptedException _) {
            all.forEach(ChildProcess::sendKill);
            Thread.currentThread().interrupt();
        }
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private static void awaitExit(List<ChildProcess> processes, long limitS) throws InterruptedException {
        long limitNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(limitS);
        for (ChildProcess process : processes) {
            process.awaitExit(TimeUnit.NANOSECONDS.toMillis(limitNs - System.nanoTime()));
        }
    }
}
