package io.epona.cluster;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.log.RaftVoteFile;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.peer.BootstrapStatus;
import io.epona.cluster.peer.ClusterNodeHealth;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MembershipReport;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.StorageReport;
import io.epona.cluster.progress.ReplicationStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.agrona.concurrent.SystemEpochClock;

/**
 * A node on a real port, with the state that a test gives it. It serves the journal in its data directory, and has no
 * Raft log.
 */
record ScriptedPeer(
        NodeSettings settings, NodeJoinState state, Supplier<BootstrapStatus.Stage> stage, int effectsVersion)
        implements PeerRequestServer.Node {
    private static final long RUN = 1;

    ScriptedPeer(NodeSettings settings, NodeJoinState state, Supplier<BootstrapStatus.Stage> stage) {
        this(settings, state, stage, EffectsSchemaVersions.SUPPORTED);
    }

    PeerRequestServer listen() throws IOException {
        return PeerRequestServer.open(new ClusterSocketFactory(settings), this);
    }

    @Override
    public MembershipReport membershipReport() {
        return new MembershipReport(
                settings.node(),
                settings.membership().current(),
                Role.STARTING,
                MemberListReport.RaftState.EMPTY,
                EffectsSchemaVersions.SUPPORTED,
                settings.memberList(),
                new StorageReport(StorageReport.NO_COPY, 0, 0, Long.MAX_VALUE));
    }

    @Override
    public NodeStatusReport report(NodeStatusReport.Query query) {
        Role role = switch (state.phase()) {
            case LEADS -> Role.LEADER;
            case FOLLOWS -> Role.FOLLOWER;
            case NEW, READY -> Role.STARTING;
        };
        return new NodeStatusReport(
                state,
                ClusterNodeHealth.UNKNOWN,
                new NodeFormatVersions(effectsVersion, effectsVersion),
                role,
                0,
                null,
                "",
                NodeStatusReport.Details.NONE,
                ReplicationStatus.NONE);
    }

    @Override
    public MemberListReport memberList() {
        boolean hasPast = state.phase().hasPast();
        return new MemberListReport(
                state.node(),
                0,
                MemberList.ofDescription(state.members()),
                hasPast,
                null,
                hasPast ? MemberListReport.RaftState.INTACT : MemberListReport.RaftState.EMPTY,
                null,
                RaftVoteFile.NONE);
    }

    @Override
    public ResyncPinnedFiles pin() throws IOException {
        throw new IOException("node has no files to give");
    }

    @Override
    public BootstrapStatus bootstrapStatus() {
        return new BootstrapStatus(stage.get(), RUN, 0, "");
    }

    @Override
    public Path journal() {
        return settings.directory().resolveSibling("journal");
    }

    @Override
    public long timeMs() {
        return SystemEpochClock.INSTANCE.time();
    }

    @Override
    public void scrub() {
        // A node scrubs only once it has joined.
    }
}
