package io.epona.broker.replica;

import io.epona.buffer.NioBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Encodes the leader's records for replication. A batch starts with the leader's time and the id of the batch up to
 * which the log may be dropped. Each record follows as body length (4 bytes), type (2), version (2) and body. The
 * highest bit of the type marks the end of a group.
 */
final class ReplicationBatchEncoder {
    static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    static final int TIME_OFFSET = 0;
    static final int DROPPED_TERM_OFFSET = 8;
    static final int DROPPED_SEQUENCE_OFFSET = 16;
    static final int HEADER_LENGTH = 24;
    static final int TYPE_OFFSET = 4;
    static final int VERSION_OFFSET = 6;
    static final int PREFIX_LENGTH = 8;
    static final int ENDS_GROUP = 0x8000;

    private final NioBuffer records = NioBuffer.growable(64 * 1024);
    private int length;
    /** The length up to the end of the last complete group. */
    private int completeLength;

    void add(int type, int version, boolean endsGroup, DirectBuffer buffer, int offset, int bodyLength) {
        records.checkLimit(length + PREFIX_LENGTH + bodyLength);
        putPrefix(records, length, endsGroup ? type | ENDS_GROUP : type, version, bodyLength);
        records.putBytes(length + PREFIX_LENGTH, buffer, offset, bodyLength);
        length += PREFIX_LENGTH + bodyLength;
        if (endsGroup) {
            completeLength = length;
        }
    }

    /** Whether the last group is incomplete. */
    boolean isGroupOpen() {
        return length != completeLength;
    }

    boolean isEmpty() {
        return length == 0;
    }

    /**
     * A complete batch.
     *
     * @param link its first record; null if it has none
     */
    record Content(byte[] bytes, ReplicationBatchHeader link) {}

    /**
     * Completes the batch and starts a new one.
     *
     * @param clusterId 0 if the effects version does not allow a {@link ReplicationBatchHeader} yet
     */
    Content take(long timeMs, Place dropped, long clusterId, long previousHash) {
        int recordsOffset = HEADER_LENGTH + (clusterId == 0 ? 0 : PREFIX_LENGTH + ReplicationBatchHeader.LENGTH);
        byte[] bytes = new byte[recordsOffset + length];
        NioBuffer batch = new NioBuffer();
        batch.wrap(bytes);
        batch.putLong(TIME_OFFSET, timeMs, ORDER);
        batch.putLong(DROPPED_TERM_OFFSET, dropped.term(), ORDER);
        batch.putLong(DROPPED_SEQUENCE_OFFSET, dropped.sequence(), ORDER);
        batch.putBytes(recordsOffset, records, 0, length);
        length = 0;
        completeLength = 0;
        if (clusterId == 0) {
            return new Content(bytes, null);
        }
        ReplicationBatchHeader link = new ReplicationBatchHeader(
                clusterId, previousHash, ReplicationBatchHeader.checksum(batch, recordsOffset));
        putPrefix(
                batch,
                HEADER_LENGTH,
                ReplicationBatchHeader.TYPE | ENDS_GROUP,
                ReplicationBatchHeader.SINCE_VERSION,
                ReplicationBatchHeader.LENGTH);
        link.write(batch, HEADER_LENGTH + PREFIX_LENGTH);
        return new Content(bytes, link);
    }

    private static void putPrefix(NioBuffer buffer, int offset, int type, int version, int bodyLength) {
        buffer.putInt(offset, bodyLength, ORDER);
        buffer.putShort(offset + TYPE_OFFSET, (short) type, ORDER);
        buffer.putShort(offset + VERSION_OFFSET, (short) version, ORDER);
    }
}
