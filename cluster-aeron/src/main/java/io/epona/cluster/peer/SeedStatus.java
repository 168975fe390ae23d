package io.epona.cluster.peer;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Optional;

/**
 * A node's part in starting a cluster from the journal of one of them, the origin.
 *
 * @param run a random id of the origin's process: its own, or of the one from which this node has last copied
 * @param position of the first record in the newest segment that this node has copied
 * @param problem why its last attempt to copy has failed, or an empty string
 */
public record SeedStatus(Stage stage, long run, long position, String problem) {
    /** Starts the response. It tells this format from that of an earlier release, which starts with a node number. */
    private static final int MARK = 0x53454544;

    /** Sent as its ordinal. */
    public enum Stage {
        /** An origin whose journal may still grow. */
        OPEN,
        /** An origin whose journal does not change in this run until it is a member. */
        CLOSED,
        COPYING,
        /** The node has a durable copy of a closed journal. */
        COPIED,
        /** Belongs to the cluster, so that no single broker starts in its directory. */
        MEMBER
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(MARK);
        out.writeByte(stage.ordinal());
        out.writeLong(run);
        out.writeLong(position);
        out.writeUTF(problem);
    }

    /** Empty from an earlier release. */
    static Optional<SeedStatus> read(DataInput in) throws IOException {
        if (in.readInt() != MARK) {
            return Optional.empty();
        }
        int stage = in.readUnsignedByte();
        if (stage >= Stage.values().length) {
            throw new IOException("unknown stage of a node: stage=" + stage);
        }
        return Optional.of(new SeedStatus(Stage.values()[stage], in.readLong(), in.readLong(), in.readUTF()));
    }
}
