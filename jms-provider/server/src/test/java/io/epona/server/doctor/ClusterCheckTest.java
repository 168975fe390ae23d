package io.epona.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.monitor.HealthFinding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCheckTest {
    private static final int BACKLOG = 8;

    @TempDir
    private Path root;

    /** Checks a node on one of whose ports only the probes up to a length get an echo. */
    private List<String> findingsIfEchoedUpTo(int maxLength) throws Exception {
        InetAddress host = InetAddress.getLoopbackAddress();
        DoctorReport examination = new DoctorReport();
        try (ServerSocket node = respondingNode();
                DatagramSocket path = new DatagramSocket(node.getLocalPort(), host)) {
            new Thread(() -> echo(path, maxLength)).start();
            ServerConfiguration configuration = ServerConfiguration.defaults()
                    .override(ConfigKey.CLUSTER_NODE, 0)
                    .override(ConfigKey.CLUSTER_MTU, 1408)
                    .override(
                            ConfigKey.CLUSTER_MEMBERS,
                            "127.0.0.1:" + Ports.next() + ",127.0.0.1:" + node.getLocalPort());
            new ClusterCheck(root, examination).run(configuration, Instant.EPOCH);
        }
        return examination.findings().stream().map(HealthFinding::line).toList();
    }

    /** A TCP port that responds to any request with a node's effects versions. */
    private static ServerSocket respondingNode() throws IOException {
        ServerSocket node = new ServerSocket(Ports.next(), BACKLOG, InetAddress.getLoopbackAddress());
        new Thread(() -> respond(node)).start();
        return node;
    }

    private static void respond(ServerSocket node) {
        try {
            while (true) {
                Socket caller = node.accept();
                new Thread(() -> respond(caller)).start();
            }
        } catch (IOException e) {
            assertTrue(node.isClosed(), e::toString);
        }
    }

    private static void respond(Socket caller) {
        try (caller) {
            if (caller.getInputStream().read() >= 0) {
                caller.getOutputStream().write(HexFormat.of().parseHex("464f524d" + "00000019" + "00000019"));
                caller.getInputStream().readAllBytes();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The system accepts its connections and datagrams, and nobody reads them. */
    @Test
    void shouldNotBlameTheFirewallForAFrozenNode() throws Exception {
        InetAddress host = InetAddress.getLoopbackAddress();
        DoctorReport report = new DoctorReport();
        try (ServerSocket node = new ServerSocket(Ports.next(), BACKLOG, host);
                DatagramSocket unread = new DatagramSocket(node.getLocalPort(), host)) {
            ServerConfiguration configuration = ServerConfiguration.defaults()
                    .override(ConfigKey.CLUSTER_NODE, 0)
                    .override(
                            ConfigKey.CLUSTER_MEMBERS,
                            "127.0.0.1:" + Ports.next() + ",127.0.0.1:" + unread.getLocalPort());

            new ClusterCheck(root, report).run(configuration, Instant.EPOCH);
        }

        List<String> lines = report.findings().stream().map(HealthFinding::line).toList();
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(
                lines.getFirst().matches(".*node 1 accepts connections, but does not respond.*frozen.*"),
                lines::toString);
    }

    @Test
    void shouldNameAnOwnAddressThatTheMachineLacks() throws Exception {
        DoctorReport report = new DoctorReport();
        ServerConfiguration configuration = ServerConfiguration.defaults()
                .override(ConfigKey.CLUSTER_NODE, 0)
                .override(ConfigKey.CLUSTER_MEMBERS, "203.0.113.1:7670");

        new ClusterCheck(root, report).run(configuration, Instant.EPOCH);

        List<String> lines = report.findings().stream().map(HealthFinding::line).toList();
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(lines.getFirst().matches(".*does not have its address.*cluster.bindAddress.*"), lines::toString);
    }

    private static void echo(DatagramSocket socket, int maxLength) {
        try {
            while (true) {
                DatagramPacket probe = new DatagramPacket(new byte[2048], 2048);
                socket.receive(probe);
                if (probe.getLength() <= maxLength) {
                    socket.send(probe);
                }
            }
        } catch (IOException e) {
            assertTrue(socket.isClosed(), e::toString);
        }
    }

    @Test
    void shouldFindAPathThatDropsFullSizeDatagrams() throws Exception {
        List<String> lines = findingsIfEchoedUpTo(1407);

        assertEquals(1, lines.size(), lines::toString);
        assertTrue(
                lines.getFirst().matches(".*node 1 receives small datagrams, but no full-size.*length=1408.*"),
                lines::toString);
        assertEquals(List.of(), findingsIfEchoedUpTo(1408));
    }

    /** Node 1 swallows datagrams on one port, as a firewall does, and node 2 is down. */
    @Test
    void shouldNameBlockedPortsMissingNodesAndSmallBuffers() throws Exception {
        InetAddress host = InetAddress.getLoopbackAddress();
        Files.writeString(
                Files.createDirectories(root.resolve("proc/sys/net/core")).resolve("rmem_max"), "212992\n");
        Files.writeString(root.resolve("proc/sys/net/core/wmem_max"), "2097152\n");
        DoctorReport examination = new DoctorReport();
        try (ServerSocket node = respondingNode();
                DatagramSocket firewall = new DatagramSocket(node.getLocalPort() + 1, host)) {
            ServerConfiguration configuration = ServerConfiguration.defaults()
                    .override(ConfigKey.CLUSTER_NODE, 0)
                    .override(
                            ConfigKey.CLUSTER_MEMBERS,
                            "127.0.0.1:" + Ports.next() + ",127.0.0.1:" + node.getLocalPort() + ",127.0.0.1:"
                                    + Ports.next());

            new ClusterCheck(root, examination).run(configuration, Instant.EPOCH);

            List<String> lines =
                    examination.findings().stream().map(HealthFinding::line).toList();
            assertEquals(3, lines.size(), lines::toString);
            assertTrue(lines.get(0).contains("node 1 does not respond over UDP"), lines::toString);
            assertTrue(lines.get(0).contains("ports=[" + firewall.getLocalPort() + "]"), lines::toString);
            assertTrue(lines.get(1).contains("node 2 is unreachable"), lines::toString);
            assertTrue(lines.get(2).endsWith("sysctl -w net.core.rmem_max=2097152"), lines::toString);
        }
    }
}
