package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.AeronAgreement;
import io.epona.cluster.ClusterMember;
import io.epona.demo.ConditionPoller;
import io.epona.harness.Ports;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.EponaCli;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Full;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The nodes have the same ports on different loopback addresses, as containers have them on their own. Each has a file
 * of host names in place of a name server.
 */
@Full
@EnabledOnOs(OS.LINUX)
class AddressChangeSystemTest {
    private static final int SIZE = 3;
    private static final long TIMEOUT_MS = 120_000;
    private static final int PROBE_TIMEOUT_MS = 5_000;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final CliProcess[] nodes = new CliProcess[SIZE];
    private final String[] addresses = {"127.0.0.10", "127.0.0.11", "127.0.0.12"};
    private final int clusterPort = Ports.nextRange(ClusterMember.PORTS);
    private final int probePort = Ports.next();

    @TempDir
    private Path directory;

    @AfterEach
    void killNodes() {
        Arrays.stream(nodes).filter(Objects::nonNull).forEach(CliProcess::close);
    }

    @Test
    void shouldFollowANameWhoseOldAddressAnotherNodeHasTaken() throws Exception {
        for (int node = 0; node < SIZE; node++) {
            start(node);
        }
        awaitHealthyUnderPreferredLeader();
        nodes[1].close();
        nodes[2].close();
        addresses[1] = addresses[2];
        addresses[2] = "127.0.0.13";

        start(1);
        start(2);
        // The name server of node 0 is late, so that node 1 responds to it under the name of node 2.
        nodes[1].awaitLog("node follows", 1);
        nodes[2].awaitLog("node follows", 1);
        writeHosts(0);

        awaitHealthyUnderPreferredLeader();
    }

    private Path writeHosts(int own) throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (int node = 0; node < SIZE; node++) {
            lines.add(addresses[node] + " mq" + node);
        }
        return Files.write(directory.resolve("hosts" + own), lines);
    }

    private void start(int node) throws IOException {
        String members = IntStream.range(0, SIZE)
                .mapToObj(member -> "mq" + member + ":" + clusterPort)
                .collect(Collectors.joining(","));
        Path settings = Files.write(
                directory.resolve("node" + node + ".properties"),
                List.of(
                        "data=" + directory.resolve("data" + node),
                        "port=" + Ports.next(),
                        "http.port=-1",
                        "probe.host=" + addresses[node],
                        "probe.port=" + probePort,
                        "journal.segmentLength=4MB",
                        "cluster.members=" + members,
                        "cluster.node=" + node,
                        "cluster.bindAddress=" + addresses[node],
                        "cluster.preferredLeaders=0",
                        "cluster.handoverDelayMs=1000"));
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.addAll(AeronAgreement.JVM_FLAGS);
        options.addAll(List.of(
                "-Xmx256m", "-Daeron.dir=" + directory.resolve("aeron"), "-Djdk.net.hosts.file=" + writeHosts(node)));
        nodes[node] = CliProcess.startJvm(options, EponaCli.class.getName(), "run", "--config", settings.toString());
    }

    private boolean hasRole(int node, String role) {
        try (Socket probe = new Socket(addresses[node], probePort)) {
            probe.setSoTimeout(PROBE_TIMEOUT_MS);
            probe.getOutputStream().write("GET /health/member HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            String response = new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return response.contains(" 200 ") && response.contains(role);
        } catch (IOException _) {
            return false;
        }
    }

    private void awaitHealthyUnderPreferredLeader() throws InterruptedException {
        BooleanSupplier isHealthy = () -> {
            LockSupport.parkNanos(POLL_NS);
            return IntStream.range(0, SIZE).allMatch(node -> hasRole(node, node == 0 ? "leader" : "follower"));
        };
        assertTrue(
                ConditionPoller.await(isHealthy, TIMEOUT_MS),
                () -> Arrays.stream(nodes).map(CliProcess::err).toList().toString());
    }
}
