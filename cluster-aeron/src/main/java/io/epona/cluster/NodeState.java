package io.epona.cluster;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * What a node says of itself to one that wants to begin.
 *
 * @param node its number
 * @param members as it was told of them
 * @param journalId of its journal, 0 if there is none
 * @param term its leadership term; an earlier release tells it only as the leader
 * @param agreed its commit position
 * @param logStart where its Raft log begins; an earlier release tells it only as the leader
 */
record NodeState(int node, String members, Phase phase, long journalId, long term, long agreed, long logStart) {
    /** How far a node has come. */
    enum Phase {
        /** It has no past, and does not know yet how that of all others is. */
        NEW,
        /** It has no past, and neither has any other. */
        READY,
        /** It has one. */
        FOLLOWS,
        LEADS;

        boolean hasPast() {
            return this == FOLLOWS || this == LEADS;
        }
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(node);
        out.writeUTF(members);
        out.writeByte(phase.ordinal());
        out.writeLong(journalId);
        out.writeLong(term);
        out.writeLong(agreed);
        out.writeLong(logStart);
    }

    /** @param node the first field, which has been read */
    static NodeState read(int node, DataInput in) throws IOException {
        String members = in.readUTF();
        int phase = in.readUnsignedByte();
        if (phase >= Phase.values().length) {
            throw new IOException("unknown phase of a node: phase=" + phase);
        }
        return new NodeState(
                node, members, Phase.values()[phase], in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }
}
