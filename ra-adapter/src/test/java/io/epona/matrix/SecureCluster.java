package io.epona.matrix;

import io.epona.cluster.AeronAgreement;
import io.epona.cluster.AeronSharedMemoryDirectory;
import io.epona.cluster.ClusterMember;
import io.epona.harness.ChildProcess;
import io.epona.harness.Jdk;
import io.epona.harness.Ports;
import io.epona.harness.ReadyLine;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.EponaCli;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.XAJMSContext;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** Three broker processes with TLS, users and permissions. Confined to the test's thread. */
public final class SecureCluster implements Closeable {
    private static final int NODES = 3;
    private static final int NO_LEADER = -1;

    private final int firstPort = Ports.nextRange(NODES);
    private final int firstMemberPort = Ports.nextRange(NODES * ClusterMember.PORTS);
    private final Map<Integer, ChildProcess> nodes = new HashMap<>();
    private final Path directory;
    private final Path logs;

    /** The last node that has reported itself ready; written by the threads that read the nodes' output. */
    private volatile int leader = NO_LEADER;

    SecureCluster(Path directory, Path logs) {
        this.directory = directory;
        this.logs = logs;
    }

    private static String addresses(int first, int step) {
        return IntStream.range(0, NODES)
                .mapToObj(node -> "127.0.0.1:" + (first + node * step))
                .collect(Collectors.joining(","));
    }

    String uri() {
        return LoopbackTls.secure("epona://" + addresses(firstPort, 1));
    }

    /** Does not wait for the nodes. */
    public void startStoppedNodes() throws IOException {
        for (int node = 0; node < NODES; node++) {
            if (!nodes.containsKey(node)) {
                start(node);
            }
        }
    }

    private void start(int node) throws IOException {
        List<String> settings = new ArrayList<>(ProductionConditions.configLines());
        settings.addAll(List.of(
                "port=" + (firstPort + node),
                "http.port=-1",
                "cluster.node=" + node,
                "cluster.members=" + addresses(firstMemberPort, ClusterMember.PORTS),
                "cluster.tls.required=false",
                // A starting application server takes all processors.
                "cluster.heartbeatTimeoutMs=3000"));
        String data = directory.resolve("node" + node).toString();
        Path file = Files.write(Path.of(data + ".properties"), settings);
        List<String> options = new ArrayList<>(AeronAgreement.JVM_FLAGS);
        options.addAll(List.of((InstalledServer.QUICK_JVM + " -ea -Xmx256m").split(" ")));
        ProcessBuilder command = new ProcessBuilder(Jdk.javaCommand(
                options,
                EponaCli.class.getName(),
                List.of("run", "--until-stdin-ends", "--config", file.toString(), "--data", data)));
        ChildProcess.withoutEponaVariables(command).redirectErrorStream(true);
        nodes.put(node, ChildProcess.start(command, 0, line -> onOutput(node, line)));
    }

    private void onOutput(int node, String line) {
        ReadyLine.parse(line).ifPresent(ready -> leader = node);
        try {
            Path log = logs.resolve("node" + node + ".log");
            Files.writeString(log, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int awaitLeader() throws Exception {
        return Eventually.await("a leader", () -> leader, node -> node != NO_LEADER);
    }

    /** Kills the leader and this many followers with SIGKILL. */
    public void killLeader(int followers) throws Exception {
        int killed = awaitLeader();
        leader = NO_LEADER;
        for (int i = 0; i <= followers; i++) {
            nodes.remove((killed + i) % NODES).kill();
        }
    }

    /** The test's own connections outlast every outage. */
    private String patientUri() {
        return uri() + "&resumeTimeoutMs=" + Eventually.TIMEOUT_MS + "&connectTimeoutMs=60000&connectionName=test";
    }

    public JMSContext connect(int sessionMode) {
        return new EponaConnectionFactory(patientUri())
                .createContext(Login.APPLICATION.user(), Login.PASSWORD, sessionMode);
    }

    private List<Map<String, Object>> report(String name) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(patientUri(), Login.MONITOR.user(), Login.PASSWORD)) {
            admin.forEachRow(name, "", rows::add);
        }
        return rows;
    }

    /** The application server's connections, without those of a killed server, which the broker keeps for a while. */
    public List<Map<String, Object>> serverConnections() throws JMSException {
        return report("connections").stream()
                .filter(row ->
                        !row.get("name").equals("test") && row.get("lost").equals(false))
                .toList();
    }

    /** The queues that have messages, in any state. */
    List<DestinationInfo> occupiedQueues() throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(patientUri(), Login.OPERATOR.user(), Login.PASSWORD)) {
            return admin.destinations("#").stream()
                    .filter(queue -> queue.isQueue() && queue.messages() + queue.inFlight() + queue.delayed() > 0)
                    .toList();
        }
    }

    /** The number of prepared branches. */
    public int inDoubt() throws XAException {
        try (XAJMSContext context =
                new EponaXAConnectionFactory(patientUri()).createXAContext(Login.APPLICATION.user(), Login.PASSWORD)) {
            return context.getXAResource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length;
        }
    }

    @Override
    public void close() throws IOException {
        nodes.values().forEach(ChildProcess::close);
        for (int node = 0; node < NODES; node++) {
            AeronSharedMemoryDirectory.free(
                    new ClusterMember("127.0.0.1", firstMemberPort + node * ClusterMember.PORTS));
        }
    }
}
