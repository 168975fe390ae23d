package io.epona.cluster.peer;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.progress.ReplicationStatus;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.stream.Stream;

/**
 * The status that a node reports to its peers.
 *
 * @param role as Raft has it, so never {@link Role#LAGGING}
 * @param clusterId 0 if it has none yet
 * @param log null if its Raft log is unknown or not reported
 * @param alarm see {@code ClusterView.Member.alarm}
 */
public record NodeStatusReport(
        NodeJoinState state,
        ClusterNodeHealth health,
        NodeFormatVersions format,
        Role role,
        long clusterId,
        RaftLogExtent log,
        String alarm,
        Details details,
        ReplicationStatus replication) {
    /** Starts the response. */
    static final int MAGIC = 0x52455054;

    /**
     * The additional values that a caller requests.
     *
     * @param term the term of the caller's last committed batch
     * @param wantsDiskUsage whether to compute the disk usage, which lists directories
     */
    public record Query(long term, boolean wantsDiskUsage) {
        public static final Query NONE = new Query(Long.MAX_VALUE, false);
    }

    /**
     * The results of a {@link Query}.
     *
     * @param termEnd where the entries of that term end in this node's log, {@link Long#MAX_VALUE} if that is open
     * @param diskUsage the size of the files that a resync copies, 0 unless it was asked for, or the node is full or
     *     does not take part
     */
    public record Details(long termEnd, long diskUsage) {
        public static final Details NONE = new Details(Long.MAX_VALUE, 0);
    }

    public int node() {
        return state.node();
    }

    /** Whether Aeron runs there, so that it votes and can be copied. */
    public boolean isParticipating() {
        return role.isHealthy() || role == Role.ELECTING;
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(MAGIC);
        state.write(out);
        health.write(out);
        format.write(out);
        out.writeUTF(role.name());
        out.writeLong(clusterId);
        out.writeBoolean(log != null);
        if (log != null) {
            out.writeLong(log.lastTerm());
            out.writeLong(log.start());
            out.writeLong(log.end());
        }
        out.writeUTF(alarm);
        out.writeLong(details.termEnd());
        out.writeLong(details.diskUsage());
        replication.write(out);
    }

    static NodeStatusReport read(DataInput in) throws IOException {
        PeerConnection.expect(MAGIC, in);
        return new NodeStatusReport(
                NodeJoinState.read(in.readInt(), in),
                ClusterNodeHealth.read(in),
                NodeFormatVersions.read(in),
                role(in.readUTF()),
                in.readLong(),
                in.readBoolean() ? new RaftLogExtent(in.readLong(), in.readLong(), in.readLong()) : null,
                in.readUTF(),
                new Details(in.readLong(), in.readLong()),
                ReplicationStatus.read(in));
    }

    /** A role of a later release counts as one that does not participate. */
    static Role role(String name) {
        return Stream.of(Role.values())
                .filter(role -> role.name().equals(name))
                .findFirst()
                .orElse(Role.STARTING);
    }
}
