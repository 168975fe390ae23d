package io.epona.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.net.ClusterDatagramCipher;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other members for their reports, and remembers the last ones. Thread-safe. */
final class PeerStatusPoller implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerStatusPoller.class);

    private final ClusterSocketFactory network;
    private final List<Peer> peers = new ArrayList<>();
    private final ExecutorService callers =
            Executors.newCachedThreadPool(work -> ClusterNodeThreads.daemon("epona-peer", work));
    private volatile List<NodeStatusReport> latest = List.of();
    private volatile boolean isClosed;

    /** What is known of a member; {@code report} is null before its first response. */
    private record Contact(NodeStatusReport report, boolean isCurrent, boolean isEncrypted, long respondedNs) {}

    private final class Peer {
        private final int node;
        private final ClusterMember member;
        private final ChangedConditionLogger rejection = new ChangedConditionLogger();
        private PeerConnection call;
        private volatile Contact contact = new Contact(null, false, false, System.nanoTime());

        Peer(int node, ClusterMember member) {
            this.node = node;
            this.member = member;
        }

        Optional<NodeStatusReport> ask(NodeStatusReport.Query query) {
            boolean wasConnected = call != null;
            try {
                call = wasConnected ? call : new PeerConnection(network.connect(member));
                boolean isEncrypted = call.isEncrypted();
                Optional<NodeStatusReport> current = call.report(query, network.protection());
                if (current.isEmpty() && wasConnected) {
                    throw new EOFException("connection was reset");
                }
                contact = new Contact(
                        current.isPresent() ? current.get() : askEarlierRelease(),
                        true,
                        isEncrypted,
                        System.nanoTime());
                rejection.end();
                return Optional.of(contact.report());
            } catch (IOException e) {
                disconnect();
                if (wasConnected && !(e instanceof SocketTimeoutException)) {
                    // It may have restarted.
                    return ask(query);
                } else if (e instanceof SSLException && rejection.isDue(String.valueOf(e.getMessage()))) {
                    LOGGER.warn("TLS handshake with a node fails: member={} cause={}", member.text(), e.getMessage());
                }
                contact = new Contact(contact.report(), false, contact.isEncrypted(), contact.respondedNs());
                return Optional.empty();
            }
        }

        private NodeStatusReport askEarlierRelease() throws IOException {
            if (call.isEncrypted()) {
                throw new SSLException("it has rejected this node's certificate");
            }
            disconnect();
            try (PeerConnection state = connect(member);
                    PeerConnection health = connect(member);
                    PeerConnection format = connect(member)) {
                DataInputStream in = state.request(PeerRequestServer.ASK_STATE);
                return NodeStatusReport.ofEarlierRelease(
                        NodeStateForJoin.read(in.readInt(), in),
                        ClusterNodeHealth.read(health.request(PeerRequestServer.ASK_HEALTH)),
                        NodeFormatVersions.read(format.request(PeerRequestServer.ASK_FORMAT)));
            }
        }

        void disconnect() {
            if (call != null) {
                call.close();
                call = null;
            }
        }
    }

    PeerStatusPoller(ClusterSettings settings, ClusterSocketFactory network) {
        this.network = network;
        for (int node = 0; node < settings.members().size(); node++) {
            if (node != settings.node()) {
                peers.add(new Peer(node, settings.members().get(node)));
            }
        }
    }

    /** Asks all at once, and returns the reports of those that respond. Blocks for about a second if one does not. */
    synchronized List<NodeStatusReport> poll(NodeStatusReport.Query query) {
        if (isClosed) {
            return List.of();
        }
        List<CompletableFuture<Optional<NodeStatusReport>>> calls = peers.stream()
                .map(peer -> CompletableFuture.supplyAsync(() -> peer.ask(query), callers))
                .toList();
        latest = calls.stream().flatMap(call -> call.join().stream()).toList();
        // The log is sent to all followers alike, so one that cannot decrypt it keeps it unencrypted.
        network.protection()
                .ifPresent(protection -> protection.setSealing(
                        peers.stream().allMatch(peer -> peer.contact.report() == null || peer.contact.isEncrypted())));
        return latest;
    }

    /** The result of the last {@link #poll}. */
    List<NodeStatusReport> latest() {
        return latest;
    }

    /** The report of the latest term's leader. */
    static Optional<NodeStatusReport> leader(List<NodeStatusReport> reports) {
        return reports.stream()
                .filter(report -> report.role() == Role.LEADER)
                .max(Comparator.comparing(report -> report.state().term()));
    }

    /** The members that did not respond to the last poll, separated by commas. */
    String missing() {
        return peers.stream()
                .filter(peer -> !peer.contact.isCurrent())
                .map(peer -> peer.member.text())
                .collect(Collectors.joining(","));
    }

    /** A connection of the caller's own. */
    PeerConnection connect(ClusterMember member) throws IOException {
        return new PeerConnection(network.connect(member));
    }

    /** The other members for a {@link ClusterView}, in their order. */
    List<ClusterView.Member> members() {
        boolean isSealing =
                network.protection().map(ClusterDatagramCipher::isSealing).orElse(false);
        return peers.stream()
                .map(peer -> {
                    Contact contact = peer.contact;
                    long silentMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - contact.respondedNs());
                    Role role = contact.isCurrent() ? contact.report().role() : Role.UNREACHABLE;
                    return member(
                            peer.node,
                            peer.member,
                            role,
                            contact.report(),
                            silentMs,
                            isSealing && contact.isEncrypted());
                })
                .toList();
    }

    /** @param report null if there never was one */
    static ClusterView.Member member(
            int node, ClusterMember address, Role role, NodeStatusReport report, long silentMs, boolean isEncrypted) {
        return report == null
                ? new ClusterView.Member(node, address.text(), role, -1, 0, silentMs, 0, 0, isEncrypted, "")
                : new ClusterView.Member(
                        node,
                        address.text(),
                        role,
                        report.state().term(),
                        report.state().commitPosition(),
                        silentMs,
                        report.format().supported(),
                        report.format().active(),
                        isEncrypted,
                        report.alarm());
    }

    @Override
    public void close() {
        isClosed = true;
        synchronized (this) {
            callers.shutdown();
            peers.forEach(Peer::disconnect);
        }
    }
}
