package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.net.UdpReachabilityProbe;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Extended;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mutual TLS and encrypted datagrams between real nodes. */
@Extended
class EncryptedClusterTest {
    @TempDir
    private Path directory;

    /** A self-signed certificate with its key, in a store that also serves as the trusted authorities. */
    static TlsFiles certificate(Path directory, String name, String host) throws Exception {
        Path store = directory.resolve(name + ".p12");
        Path password = Files.writeString(directory.resolve("password"), "changeit\n");
        String keytool = Jdk.tool("keytool");
        List<String> command = new ArrayList<>(List.of(keytool, "-keystore", store.toString(), "-ext", "san=" + host));
        command.addAll(List.of("-genkeypair -keyalg EC -storepass changeit -dname CN=node".split(" ")));
        CommandResult.run(new ProcessBuilder(command)).requireSuccess();
        return new TlsFiles(store, null, password, store);
    }

    private static void restartOneByOne(LocalCluster cluster, NetworkSettings network) {
        cluster.setNetwork(network);
        for (int node = 0; node < 3; node++) {
            cluster.stop(node);
            cluster.start(node);
            // Fills a frame of the Raft log, which encryption makes longer still.
            cluster.send("required=" + network.isTlsRequired() + "x".repeat(NodeSettings.MAX_LOG_MTU));
            cluster.awaitHealthy();
        }
    }

    @Test
    void shouldEnableEncryptionOnARunningClusterAndThenRejectNonMembers() throws Exception {
        TlsFiles members = certificate(directory, "members", "ip:127.0.0.1");
        try (LocalCluster cluster = new LocalCluster(directory)) {
            cluster.start(0, 1, 2);
            cluster.awaitHealthy();

            restartOneByOne(cluster, new NetworkSettings(0, "", members, false));
            restartOneByOne(cluster, new NetworkSettings(0, "", members, true));
            cluster.stop(2);
            NodeDataDirectories.delete(cluster.data(2));
            cluster.start(2);

            cluster.awaitHealthy();
            assertEquals(6, cluster.browse().size());
            assertTrue(cluster.view(0).members().stream().allMatch(ClusterView.Member::isEncrypted));
            assertNoFilesFor(cluster, NetworkSettings.DEFAULT);
            TlsFiles stranger = certificate(directory, "stranger", "ip:127.0.0.1");
            assertNoFilesFor(
                    cluster,
                    new NetworkSettings(
                            0,
                            "",
                            new TlsFiles(stranger.certificate(), null, members.passwordFile(), members.trust()),
                            true));
            assertDropsAPlainDatagram(cluster);
        }
    }

    private static void assertNoFilesFor(LocalCluster cluster, NetworkSettings caller) {
        cluster.setNetwork(caller);
        ClusterSocketFactory sockets =
                new ClusterSocketFactory(cluster.settings(1).forNode());
        assertThrows(IOException.class, () -> {
            try (PeerConnection connection = new PeerConnection(
                    sockets.connect(cluster.settings(0).forNode().own()))) {
                connection.request(PeerRequestServer.ASK_PIN).readInt();
            }
        });
        assertThrows(IOException.class, () -> {
            try (PeerConnection connection = new PeerConnection(
                    sockets.connect(cluster.settings(0).forNode().own()))) {
                connection.bootstrapFiles();
            }
        });
    }

    private static void assertDropsAPlainDatagram(LocalCluster cluster) throws IOException {
        long before = cluster.view(0).counters().droppedDatagrams();
        InetSocketAddress consensus = new InetSocketAddress(
                "127.0.0.1", cluster.settings(0).forNode().own().port() + 1);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(new DatagramPacket(new byte[64], 64, consensus));
        }
        cluster.await(() -> cluster.view(0).counters().droppedDatagrams() > before, "it is counted");
        assertTrue(UdpReachabilityProbe.reaches(consensus, UdpReachabilityProbe.MIN_LENGTH));
    }
}
