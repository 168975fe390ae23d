package io.epona.broker.replica;

import io.epona.broker.storage.effect.RecordPrefix;
import io.epona.buffer.NioBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Encodes the leader's records for replication. A batch starts with the leader's time and the id of the batch up to
 * which the log may be dropped. Each record follows with its {@link RecordPrefix}.
 */
final class ReplicationBatchEncoder {
    static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    static final int TIME_OFFSET = 0;
    static final int DROPPED_TERM_OFFSET = 8;
    static final int DROPPED_SEQUENCE_OFFSET = 16;
    static final int HEADER_LENGTH = 24;

    /**
     * A longer body stays in the journal's buffer until {@link #take}, which saves allocating and copying it once more.
     */
    private static final int MAX_COPIED_LENGTH = 4 * 1024;

    /** A body that belongs at an offset of {@link #records}. */
    private record LongBody(int at, DirectBuffer buffer, int offset, int length) {}

    private final List<LongBody> longBodies = new ArrayList<>();
    private final NioBuffer records = NioBuffer.growable(64 * 1024);
    private int length;
    /** The length up to the end of the last complete group. */
    private int completeLength;

    /** The offset of the last record's prefix. */
    private int lastOffset;

    /** @param buffer must keep the body until {@link #take}, as the journal does until a record is durable */
    void add(int type, int version, boolean endsGroup, DirectBuffer buffer, int offset, int bodyLength) {
        int copiedLength = bodyLength > MAX_COPIED_LENGTH ? 0 : bodyLength;
        records.checkLimit(length + RecordPrefix.LENGTH + copiedLength);
        lastOffset = length;
        RecordPrefix.write(records, length, type, version, bodyLength);
        records.putBytes(length + RecordPrefix.LENGTH, buffer, offset, copiedLength);
        length += RecordPrefix.LENGTH + copiedLength;
        if (copiedLength < bodyLength) {
            longBodies.add(new LongBody(length, buffer, offset, bodyLength));
        }
        if (endsGroup) {
            endGroup();
        }
    }

    /** Makes the last record the end of the open group. */
    void endGroup() {
        assert isGroupOpen();
        RecordPrefix.setEndsGroup(records, lastOffset);
        completeLength = length;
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
     * @param link its first record
     */
    record Content(byte[] bytes, ReplicationBatchHeader link) {}

    /** Completes the batch and starts a new one. */
    Content take(long timeMs, BatchId dropped, long clusterId, long previousHash) {
        int recordsOffset = HEADER_LENGTH + RecordPrefix.LENGTH + ReplicationBatchHeader.LENGTH;
        int batchLength = recordsOffset + length;
        for (int i = 0; i < longBodies.size(); i++) {
            batchLength = Math.addExact(batchLength, longBodies.get(i).length());
        }
        byte[] bytes = new byte[batchLength];
        NioBuffer batch = new NioBuffer();
        batch.wrap(bytes);
        batch.putLong(TIME_OFFSET, timeMs, ORDER);
        batch.putLong(DROPPED_TERM_OFFSET, dropped.term(), ORDER);
        batch.putLong(DROPPED_SEQUENCE_OFFSET, dropped.sequence(), ORDER);
        moveRecords(batch, recordsOffset);
        ReplicationBatchHeader link = new ReplicationBatchHeader(
                clusterId, previousHash, ReplicationBatchHeader.checksum(batch, recordsOffset));
        RecordPrefix.write(
                batch,
                HEADER_LENGTH,
                ReplicationBatchHeader.TYPE,
                ReplicationBatchHeader.SINCE_VERSION,
                ReplicationBatchHeader.LENGTH);
        RecordPrefix.setEndsGroup(batch, HEADER_LENGTH);
        link.write(batch, HEADER_LENGTH + RecordPrefix.LENGTH);
        return new Content(bytes, link);
    }

    private void moveRecords(NioBuffer batch, int offset) {
        int shift = offset;
        int done = 0;
        for (LongBody body : longBodies) {
            batch.putBytes(shift + done, records, done, body.at() - done);
            done = body.at();
            batch.putBytes(shift + done, body.buffer(), body.offset(), body.length());
            shift += body.length();
        }
        batch.putBytes(shift + done, records, done, length - done);
        longBodies.clear();
        length = 0;
        completeLength = 0;
    }
}
