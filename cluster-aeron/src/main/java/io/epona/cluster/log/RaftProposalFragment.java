package io.epona.cluster.log;

import io.epona.broker.replica.BatchId;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A fragment of a batch in the Raft log: the format version (4 bytes), the fragment index with the highest bit set on
 * the last one (4), the batch's term and sequence number (8 each), and the content.
 */
public final class RaftProposalFragment {
    public static final int HEADER_LENGTH = 24;

    /**
     * The sequence number of an entry that holds a membership instead of a batch. Readers of batches skip it as out of
     * order.
     */
    public static final long MEMBERSHIP = Long.MAX_VALUE;

    private static final int VERSION = 1;
    private static final int PART_OFFSET = 4;
    private static final int TERM_OFFSET = 8;
    private static final int SEQUENCE_OFFSET = 16;
    private static final int LAST = 1 << 31;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private DirectBuffer buffer;
    private int offset;
    private int length;

    public static void writeHeader(MutableDirectBuffer buffer, BatchId batchId, int part, boolean isLast) {
        buffer.putInt(0, VERSION, ORDER);
        buffer.putInt(PART_OFFSET, isLast ? part | LAST : part, ORDER);
        buffer.putLong(TERM_OFFSET, batchId.term(), ORDER);
        buffer.putLong(SEQUENCE_OFFSET, batchId.sequence(), ORDER);
    }

    public void wrap(DirectBuffer newBuffer, int newOffset, int newLength) {
        buffer = newBuffer;
        offset = newOffset;
        length = newLength;
        int version = length < HEADER_LENGTH ? -1 : buffer.getInt(offset, ORDER);
        if (version != VERSION) {
            throw new IllegalStateException(
                    "proposal of another version of Epona: version=" + version + " known=" + VERSION);
        }
    }

    public BatchId batchId() {
        return new BatchId(
                buffer.getLong(offset + TERM_OFFSET, ORDER), buffer.getLong(offset + SEQUENCE_OFFSET, ORDER));
    }

    public boolean isMembership() {
        return buffer.getLong(offset + SEQUENCE_OFFSET, ORDER) == MEMBERSHIP;
    }

    public int part() {
        return buffer.getInt(offset + PART_OFFSET, ORDER) & ~LAST;
    }

    public boolean isLast() {
        return (buffer.getInt(offset + PART_OFFSET, ORDER) & LAST) != 0;
    }

    public int contentOffset() {
        return offset + HEADER_LENGTH;
    }

    public int contentLength() {
        return length - HEADER_LENGTH;
    }
}
