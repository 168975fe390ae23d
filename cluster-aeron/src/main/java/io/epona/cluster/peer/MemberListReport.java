package io.epona.cluster.peer;

import io.epona.cluster.base.MemberList;
import io.epona.cluster.files.RecordedMembers;
import io.epona.cluster.log.RaftLogExtent;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A node's report to a peer that decides on a change of the member list.
 *
 * @param clusterId 0 if it is not known
 * @param isParticipating whether Aeron runs there
 * @param recorded null if it has no record: it is empty, or its directory is of an earlier build
 * @param log null if it is not known
 * @param vote the latest term in which it has voted; known with the log of a node that does not participate
 */
public record MemberListReport(
        int node,
        long clusterId,
        MemberList configured,
        boolean isParticipating,
        RecordedMembers recorded,
        RaftState raftState,
        RaftLogExtent log,
        long vote) {
    /** Starts the response. */
    private static final int MAGIC = 0x4D454D42;

    /** How far a node's Raft log and vote can be trusted. */
    public enum RaftState {
        /** The node has never been a member. It votes only after a resync from a leader. */
        EMPTY,
        /** The node's files are damaged or have diverged. It votes only after a resync from a leader. */
        LOST,
        /** A copy of a directory, which may be out of date, and whose original may still run. */
        COPY,
        INTACT
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(MAGIC);
        out.writeInt(node);
        out.writeLong(clusterId);
        out.writeUTF(configured.toString());
        out.writeBoolean(isParticipating);
        out.writeUTF(recorded == null ? "" : recorded.text());
        out.writeUTF(raftState.name());
        out.writeBoolean(log != null);
        if (log != null) {
            out.writeLong(log.lastTerm());
            out.writeLong(log.start());
            out.writeLong(log.end());
        }
        out.writeLong(vote);
    }

    static MemberListReport read(DataInput in) throws IOException {
        PeerConnection.expect(MAGIC, in);
        try {
            return new MemberListReport(
                    in.readInt(),
                    in.readLong(),
                    MemberList.parse(in.readUTF()),
                    in.readBoolean(),
                    RecordedMembers.parse(in.readUTF()).orElse(null),
                    RaftState.valueOf(in.readUTF()),
                    in.readBoolean() ? new RaftLogExtent(in.readLong(), in.readLong(), in.readLong()) : null,
                    in.readLong());
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("node reports an unreadable member list: cause=" + e.getMessage(), e);
        }
    }
}
