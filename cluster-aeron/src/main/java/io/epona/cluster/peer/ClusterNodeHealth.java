package io.epona.cluster.peer;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The health that a running node reports.
 *
 * @param isFull whether its disk has no room for more messages
 * @param usableSpace of that disk, in bytes
 * @param settings a hash of each setting that must be equal on all nodes, by key
 */
public record ClusterNodeHealth(boolean isFull, long usableSpace, Map<String, Integer> settings) {
    /** For a node that reports no health; it is assumed to be healthy. */
    public static final ClusterNodeHealth UNKNOWN = new ClusterNodeHealth(false, 0, Map.of());

    /** Distinguishes this response from an earlier release's, which starts with a node number. */
    private static final int MARK = 0x4845414C;

    void write(DataOutput out) throws IOException {
        out.writeInt(MARK);
        out.writeBoolean(isFull);
        out.writeLong(usableSpace);
        out.writeInt(settings.size());
        for (Map.Entry<String, Integer> setting : settings.entrySet()) {
            out.writeUTF(setting.getKey());
            out.writeInt(setting.getValue());
        }
    }

    static ClusterNodeHealth read(DataInput in) throws IOException {
        if (in.readInt() != MARK) {
            return UNKNOWN;
        }
        boolean isFull = in.readBoolean();
        long usableSpace = in.readLong();
        Map<String, Integer> settings = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            settings.put(in.readUTF(), in.readInt());
        }
        return new ClusterNodeHealth(isFull, usableSpace, settings);
    }
}
