package io.epona.cluster.peer;

import io.epona.broker.replica.ClusterView;
import io.epona.cluster.log.RaftLogExtent;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The state that a node reports to one that is about to join.
 *
 * @param members its {@code cluster.members}
 * @param journalId of its journal, 0 if there is none
 * @param term see {@link ClusterView.Member#term}
 * @param logPosition see {@link ClusterView.Member#logPosition}
 * @param logStart where its Raft log begins
 */
public record NodeJoinState(
        int node, String members, Phase phase, long journalId, long term, long logPosition, long logStart) {
    /** How far a node has come. */
    public enum Phase {
        /** It has no data, and does not know yet whether the others have. */
        NEW,
        /** Neither it nor any other node has data. */
        READY,
        /** It has one. */
        FOLLOWS,
        LEADS;

        public boolean hasPast() {
            return this == FOLLOWS || this == LEADS;
        }
    }

    /**
     * Returns this state with the last term and end of the given log. A node without a leader reports those, because it
     * does not know the commit position.
     */
    public NodeJoinState at(RaftLogExtent log) {
        return new NodeJoinState(node, members, phase, journalId, log.lastTerm(), log.end(), logStart);
    }

    public void write(DataOutput out) throws IOException {
        out.writeInt(node);
        out.writeUTF(members);
        out.writeByte(phase.ordinal());
        out.writeLong(journalId);
        out.writeLong(term);
        out.writeLong(logPosition);
        out.writeLong(logStart);
    }

    /** @param node the first field, which has been read */
    static NodeJoinState read(int node, DataInput in) throws IOException {
        String members = in.readUTF();
        int phase = in.readUnsignedByte();
        if (phase >= Phase.values().length) {
            throw new IOException("unknown phase of a node: phase=" + phase);
        }
        return new NodeJoinState(
                node, members, Phase.values()[phase], in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }
}
