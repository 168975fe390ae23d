package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.membership.BootstrapNetworkCheck;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.peer.BootstrapStatus.Stage;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeJoinState.Phase;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.testing.Extended;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 0 checks the network. A wrong address in one node's list stands for a firewall on one link. */
@Extended
class BootstrapNetworkCheckTest {
    private final List<ClusterMember> machines = LoopbackMembers.create(4);
    private final List<ClusterMember> members = machines.subList(0, 3);
    private final List<ClusterMember> misrouted = List.of(machines.get(0), machines.get(1), machines.get(3));
    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closePorts() {
        CloseHelper.closeAll(opened);
    }

    @Test
    void shouldPassIfAllPortsEcho() throws IOException {
        assertEquals("", check(members, Stage.COPYING));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNameALinkBetweenTwoNewNodesThatDropsOrRejects(boolean isDropped) throws IOException {
        int port = machines.get(3).port();
        if (isDropped) {
            opened.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        }

        String problem = check(misrouted, Stage.COPYING);

        assertTrue(problem.startsWith("node 1 ") && problem.contains("to=127.0.0.1:" + port), problem);
    }

    @Test
    void shouldLeaveThePortsOfAMemberToAeron() throws IOException {
        assertTrue(check(members, Stage.MEMBER).endsWith("is a member of a cluster already"));
    }

    private String check(List<ClusterMember> listOfNode1, Stage stage) throws IOException {
        for (NodeSettings other : List.of(settings(1, listOfNode1), settings(2, members))) {
            NodeJoinState state = new NodeJoinState(other.node(), other.describe(), Phase.NEW, 0, -1, 0, 0);
            opened.add(new ScriptedPeer(other, state, () -> stage).listen());
        }
        NodeSettings origin = settings(0, members);
        ClusterSocketFactory sockets = new ClusterSocketFactory(origin);
        try (PeerStatusPoller peers = new PeerStatusPoller(origin, sockets)) {
            BootstrapNetworkCheck check = new BootstrapNetworkCheck(origin, sockets, peers);
            return check.run().orElse("");
        }
    }

    private NodeSettings settings(int node, List<ClusterMember> list) {
        Path cluster = directory.resolve("node" + node + "/cluster");
        return new ClusterSettings(node, list, cluster, ClusterSettings.MIN_LOG_LENGTH, 1_000).forNode();
    }
}
