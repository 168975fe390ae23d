package io.epona.cluster.peer;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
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

    /** Stands for a release that advertises nothing. */
    public static final NodeFormatVersions BASELINE =
            new NodeFormatVersions(EffectsSchemaVersions.BASELINE, EffectsSchemaVersions.BASELINE);

    /**
     * Starts the response. A release that advertises no versions responds with its state instead, which starts with a
     * node number.
     */
    private static final int MAGIC = 0x464F524D;

    void write(DataOutput out) throws IOException {
        out.writeInt(MAGIC);
        out.writeInt(supported);
        out.writeInt(active);
    }

    public static NodeFormatVersions read(DataInput in) throws IOException {
        return in.readInt() == MAGIC ? new NodeFormatVersions(in.readInt(), in.readInt()) : BASELINE;
    }
}
