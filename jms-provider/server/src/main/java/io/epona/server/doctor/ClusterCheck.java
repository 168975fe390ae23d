package io.epona.server.doctor;

import io.epona.cluster.ClusterMember;
import io.epona.cluster.ClusterSettings;
import io.epona.cluster.NetworkSettings;
import io.epona.cluster.net.InterNodeTls;
import io.epona.cluster.net.NodeBinding;
import io.epona.cluster.net.UdpReachabilityProbe;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import io.epona.server.config.ClusterNodeConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.CommandErrorReporter;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks a cluster node's prerequisites: the ports of the other members, its certificate, and the socket buffer limits.
 */
final class ClusterCheck {
    private static final String CLUSTER = "cluster";
    private static final int CONNECT_TIMEOUT_MS = 1_000;
    private static final int EXPIRY_WARNING_DAYS = 14;

    private final Path root;
    private final DoctorReport report;

    /** @param root the root of the file system that contains {@code proc} */
    ClusterCheck(Path root, DoctorReport report) {
        this.root = root;
        this.report = report;
    }

    void run(ServerConfiguration configuration, Instant now) throws IOException {
        try {
            List<ClusterMember> members = ClusterSettings.members(configuration.text(ConfigKey.CLUSTER_MEMBERS));
            NetworkSettings network = ClusterNodeConfigurer.network(configuration);
            TlsFiles tls = network.tls();
            int datagramLength = network.datagramLength(network.mtuFor(members));
            checkCertificate(tls, now);
            int own = ownNode(configuration, members);
            for (int node = 0; node < members.size(); node++) {
                if (node != own) {
                    checkPorts(node, members.get(node), datagramLength);
                } else {
                    checkBinding(node, network.bindingFor(members.get(node), members));
                    if (tls != null) {
                        InterNodeTls.context(tls, members.get(node).host());
                    }
                }
            }
        } catch (IllegalArgumentException | TlsException e) {
            report.addFinding(
                    CLUSTER, "settings are invalid: " + CommandErrorReporter.cause(e), "correct the cluster settings");
        }
        checkBuffer("rmem_max");
        checkBuffer("wmem_max");
    }

    /**
     * The number may be an option of {@code epona run}. A name that leads to loopback while others do not is then this
     * machine's. Returns -1 if nothing tells.
     */
    private static int ownNode(ServerConfiguration configuration, List<ClusterMember> members) {
        if (configuration.has(ConfigKey.CLUSTER_NODE)) {
            return configuration.integer(ConfigKey.CLUSTER_NODE);
        }
        for (int node = 0; node < members.size(); node++) {
            NodeBinding plain = NetworkSettings.DEFAULT.bindingFor(members.get(node), members);
            if (plain.outcome() == NodeBinding.Outcome.LOOPBACK_ONLY) {
                return node;
            }
        }
        return -1;
    }

    private void checkBinding(int node, NodeBinding binding) {
        NodeBinding.Outcome outcome = binding.outcome();
        if (!outcome.remedy().isEmpty()) {
            report.addFinding(
                    CLUSTER,
                    "node " + node + " cannot listen for the others, since " + outcome.cause() + ": "
                            + binding.values(),
                    outcome.remedy());
        }
    }

    private void checkCertificate(TlsFiles files, Instant now) throws TlsException {
        report.addFact("clusterEncrypted", files != null);
        if (files != null) {
            ServerTls tls = new ServerTls(files, ServerTls.ClientCertificates.REQUIRED);
            tls.context();
            long days = Duration.between(now, tls.validUntil()).toDays();
            if (days < EXPIRY_WARNING_DAYS) {
                report.addFinding(
                        CLUSTER,
                        "certificate expires soon: daysLeft=" + days + " file=" + files.certificate(),
                        "renew it; the node reloads the file automatically");
            }
        }
    }

    private void checkPorts(int node, ClusterMember member, int datagramLength) {
        String who = "node " + node + " ";
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(member.host(), member.port()), CONNECT_TIMEOUT_MS);
            // Asked twice, so that a garbage collection does not count.
            if (IntStream.range(0, 2).noneMatch(_ -> member.responds())) {
                report.addFinding(
                        CLUSTER,
                        who + "accepts connections, but does not respond: host=" + member.host() + " port="
                                + member.port(),
                        "its process is probably frozen or overloaded: run epona doctor there, and resume or restart it");
                return;
            }
            List<Integer> blocked = new ArrayList<>();
            List<Integer> narrow = new ArrayList<>();
            for (int offset = 0; offset < ClusterMember.PORTS; offset++) {
                InetSocketAddress address = new InetSocketAddress(socket.getInetAddress(), member.port() + offset);
                if (!UdpReachabilityProbe.reaches(address, UdpReachabilityProbe.MIN_LENGTH)) {
                    blocked.add(address.getPort());
                } else if (!UdpReachabilityProbe.reaches(address, datagramLength)) {
                    narrow.add(address.getPort());
                }
            }
            if (!narrow.isEmpty()) {
                report.addFinding(
                        CLUSTER,
                        who + "receives small datagrams, but no full-size ones: host=" + member.host() + " ports="
                                + narrow + " length=" + datagramLength,
                        "raise the network's MTU or let IP fragments pass, or start a new cluster with a lower cluster.mtu");
            }
            if (!blocked.isEmpty()) {
                report.addFinding(
                        CLUSTER,
                        who + "does not respond over UDP: host=" + member.host() + " ports=" + blocked,
                        "open UDP " + member.port() + " to " + (member.port() + ClusterMember.PORTS - 1)
                                + " between the nodes");
            }
        } catch (IOException e) {
            report.addFinding(
                    CLUSTER,
                    who + "is unreachable: host=" + member.host() + " port=" + member.port() + " cause=" + e,
                    remedy(e));
        }
    }

    private static String remedy(IOException connectFailure) {
        if (connectFailure instanceof UnknownHostException) {
            return NodeBinding.Outcome.UNKNOWN_NAME.remedy();
        } else if (connectFailure instanceof ConnectException) {
            return "start it; if it runs, run epona doctor there, since it may listen on loopback or wait for its"
                    + " address; otherwise open that TCP port between the nodes";
        }
        return "start it, or open that TCP port between the nodes";
    }

    private void checkBuffer(String name) throws IOException {
        Path file = root.resolve("proc/sys/net/core/" + name);
        if (!Files.isReadable(file)) {
            return;
        }
        long limit = Long.parseLong(Files.readAllLines(file).getFirst().strip());
        if (limit < NetworkSettings.SOCKET_BUFFER_LENGTH) {
            report.addFinding(
                    CLUSTER,
                    "socket buffers are too small, which slows replication under load: " + name + "=" + limit,
                    "sysctl -w net.core." + name + "=" + NetworkSettings.SOCKET_BUFFER_LENGTH);
        }
    }
}
