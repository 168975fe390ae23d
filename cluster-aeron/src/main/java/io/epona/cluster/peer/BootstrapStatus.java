package io.epona.cluster.peer;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A node's progress in bootstrapping a cluster from the journal of one node, the <em>origin</em>.
 *
 * @param incarnation the random id of the origin's incarnation. A copying node reports the one from which it has last
 *     copied
 * @param position of the first record in the newest segment that this node has copied
 * @param problem why its last attempt to copy has failed, or an empty string
 */
public record BootstrapStatus(Stage stage, long incarnation, long position, String problem) {
    /** Starts the response. */
    private static final int MAGIC = 0x53454544;

    /** The node's stage in the bootstrap. The ordinals are sent to other nodes. */
    public enum Stage {
        /** An origin whose journal may still grow. */
        OPEN,
        /** An origin whose journal this incarnation will not change before it is a member. */
        CLOSED,
        COPYING,
        /** The node has a durable copy of a closed journal. */
        COPIED,
        /** The node belongs to the cluster, so its directory can no longer be started as a single broker. */
        MEMBER
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(MAGIC);
        out.writeByte(stage.ordinal());
        out.writeLong(incarnation);
        out.writeLong(position);
        out.writeUTF(problem);
    }

    static BootstrapStatus read(DataInput in) throws IOException {
        PeerConnection.expect(MAGIC, in);
        int stage = in.readUnsignedByte();
        if (stage >= Stage.values().length) {
            throw new IOException("unknown stage of a node: stage=" + stage);
        }
        return new BootstrapStatus(Stage.values()[stage], in.readLong(), in.readLong(), in.readUTF());
    }
}
