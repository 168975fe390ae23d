package io.epona.cluster.raft;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.files.RecordedMembers;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.peer.BootstrapStatus;
import io.epona.cluster.peer.ClusterNodeHealth;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MemberListReport.RaftState;
import io.epona.cluster.peer.MembershipReport;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.StorageReport;
import io.epona.cluster.progress.ReplicationStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The leader of another cluster, at a member's address. A node that believed it would discard its data, or exit: its
 * log lacks all that the node has, and its membership is later and leaves the node out.
 */
final class SimulatedStranger implements PeerRequestServer.Node {
    static final long CLUSTER_ID = SimulatedMachine.CLUSTER_ID + 1;

    private static final long TERM = 1_000;
    private static final long POSITION = 1L << 40;
    private static final RaftLogExtent LOG = new RaftLogExtent(TERM, POSITION, POSITION);
    private static final MemberList MEMBERS = new MemberList(IntStream.range(0, 3)
            .mapToObj(node -> new MemberEndpoints("stranger" + node, 7670))
            .toList());

    @Override
    public NodeStatusReport report(NodeStatusReport.Query query) {
        return new NodeStatusReport(
                new NodeJoinState(0, MEMBERS.describe(), NodeJoinState.Phase.LEADS, 0, TERM, POSITION, POSITION),
                ClusterNodeHealth.UNKNOWN,
                new NodeFormatVersions(SimulatedMachine.EFFECTS_VERSION, SimulatedMachine.EFFECTS_VERSION),
                Role.LEADER,
                CLUSTER_ID,
                LOG,
                "",
                new NodeStatusReport.Details(0, 0),
                ReplicationStatus.NONE);
    }

    @Override
    public MemberListReport memberList() {
        return new MemberListReport(
                0, CLUSTER_ID, MEMBERS, true, RecordedMembers.first(MEMBERS), RaftState.INTACT, LOG, TERM);
    }

    @Override
    public MembershipReport membershipReport() {
        return new MembershipReport(
                0,
                new Membership(TERM, CLUSTER_ID, MEMBERS, MEMBERS, List.of(), Membership.Stage.NONE),
                Role.LEADER,
                RaftState.INTACT,
                SimulatedMachine.EFFECTS_VERSION,
                MEMBERS,
                new StorageReport(0, 0, 0, Long.MAX_VALUE));
    }

    @Override
    public ResyncPinnedFiles pin() throws IOException {
        throw new IOException("node has no files to give");
    }

    @Override
    public void scrub() {
        // It has no files.
    }

    @Override
    public BootstrapStatus bootstrapStatus() {
        return new BootstrapStatus(BootstrapStatus.Stage.MEMBER, 1, 0, "");
    }

    @Override
    public Path journal() {
        return Path.of("no-journal");
    }

    @Override
    public long timeMs() {
        return 0;
    }
}
