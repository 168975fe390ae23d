package io.epona.cluster.peer;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * A node's figures for deciding whether a new member can store the data, and catch up from its copy.
 *
 * @param copyEnd the end of the Raft log with which a node waits to be added, or {@link #NO_COPY}
 * @param catchUpStart the earliest position from which a member's Raft log lets a new one catch up
 * @param usage the size of its journal and Raft log
 * @param capacity the usage up to which its disk is not full
 */
public record StorageReport(long copyEnd, long catchUpStart, long usage, long capacity) {
    public static final long NO_COPY = -1;

    void write(DataOutput out) throws IOException {
        out.writeLong(copyEnd);
        out.writeLong(catchUpStart);
        out.writeLong(usage);
        out.writeLong(capacity);
    }

    static StorageReport read(DataInput in) throws IOException {
        return new StorageReport(in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }
}
