package io.epona.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.monitor.HealthFinding;
import io.epona.testing.Ports;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoctorClusterCheckTest {
    @TempDir
    private Path root;

    /** Node 1 swallows datagrams on one port, as a firewall does, and node 2 is down. */
    @Test
    void shouldNameBlockedPortsMissingNodesAndSmallBuffers() throws Exception {
        InetAddress host = InetAddress.getLoopbackAddress();
        Files.writeString(
                Files.createDirectories(root.resolve("proc/sys/net/core")).resolve("rmem_max"), "212992\n");
        Files.writeString(root.resolve("proc/sys/net/core/wmem_max"), "2097152\n");
        DoctorReport examination = new DoctorReport();
        try (ServerSocket node = new ServerSocket(Ports.next(), 1, host);
                DatagramSocket firewall = new DatagramSocket(node.getLocalPort() + 1, host)) {
            ServerConfiguration configuration = ServerConfiguration.defaults()
                    .override(ConfigKey.CLUSTER_NODE, 0)
                    .override(
                            ConfigKey.CLUSTER_MEMBERS,
                            "127.0.0.1:" + Ports.next() + ",127.0.0.1:" + node.getLocalPort() + ",127.0.0.1:"
                                    + Ports.next());

            new DoctorClusterCheck(root, examination).run(configuration, Instant.EPOCH);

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
