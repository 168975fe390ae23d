package io.epona.cluster.membership;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.net.UdpEchoPorts;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.agrona.CloseHelper;

/**
 * Proves that full-size datagrams pass from each machine of a new cluster to all UDP ports of the others. The copies
 * travel over TCP, so without this proof a working single broker could become a member of a cluster that cannot elect a
 * leader. For one thread.
 */
public final class BootstrapNetworkCheck {
    private final NodeSettings settings;
    private final ClusterSocketFactory sockets;
    private final PeerStatusPoller peers;

    public BootstrapNetworkCheck(NodeSettings settings, ClusterSocketFactory sockets, PeerStatusPoller peers) {
        this.settings = settings;
        this.sockets = sockets;
        this.peers = peers;
    }

    /** Blocks while the nodes probe each other, and returns the first problem. */
    public Optional<String> run() {
        Map<Integer, MemberEndpoints> others =
                settings.peers(settings.membership().current());
        Map<Integer, PeerConnection> calls = new HashMap<>();
        int asked = settings.node();
        try (UdpEchoPorts own = sockets.openEchoPorts()) {
            for (int node : others.keySet()) {
                asked = node;
                calls.put(node, peers.connect(others.get(node)));
                calls.get(node).openUdpPorts();
            }
            for (int node : others.keySet()) {
                asked = node;
                calls.get(node).probeUdpPorts();
            }
            asked = settings.node();
            own.requireEchoes();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("node " + asked + " fails the network check: " + FileErrors.describe(e));
        } finally {
            CloseHelper.closeAll(calls.values());
        }
    }
}
