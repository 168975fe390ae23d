package io.epona.cluster.peer;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The versions of the effects schema that a node advertises.
 *
 * @param supported the highest that it can read
 * @param active the highest in its journal, or {@link #NOT_OPEN}
 */
public record NodeFormatVersions(int supported, int active) {
    /** The active version of a node that has not opened its journal yet. */
    public static final int NOT_OPEN = 0;

    /** Starts the response. */
    private static final int MAGIC = 0x464F524D;

    void write(DataOutput out) throws IOException {
        out.writeInt(MAGIC);
        out.writeInt(supported);
        out.writeInt(active);
    }

    public static NodeFormatVersions read(DataInput in) throws IOException {
        PeerConnection.expect(MAGIC, in);
        return new NodeFormatVersions(in.readInt(), in.readInt());
    }
}
