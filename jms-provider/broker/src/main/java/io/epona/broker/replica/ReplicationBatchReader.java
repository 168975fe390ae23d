package io.epona.broker.replica;

import io.epona.broker.storage.effect.RecordPrefix;
import io.epona.buffer.NioBuffer;
import org.agrona.DirectBuffer;

/** Iterates over the records of a batch that an {@link ReplicationBatchEncoder} encoded. */
final class ReplicationBatchReader {
    private final NioBuffer batch = new NioBuffer();
    private int next;
    private int current;

    void wrap(DirectBuffer buffer, int offset, int length) {
        batch.wrap(buffer, offset, length);
        next = ReplicationBatchEncoder.HEADER_LENGTH;
    }

    /**
     * Reads the link record and skips it; null if the batch has none.
     *
     * @throws NodeResyncRequiredException if the batch does not match the link's checksum
     */
    ReplicationBatchHeader readLink() {
        if (!next() || type() != ReplicationBatchHeader.TYPE) {
            next = ReplicationBatchEncoder.HEADER_LENGTH;
            return null;
        }
        ReplicationBatchHeader header = ReplicationBatchHeader.read(batch, offset());
        if (header.checksum() != ReplicationBatchHeader.checksum(batch, next)) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.RAFT_STATE_LOST, "batch in the Raft log fails its checksum");
        }
        return header;
    }

    long timeMs() {
        return batch.getLong(ReplicationBatchEncoder.TIME_OFFSET, ReplicationBatchEncoder.ORDER);
    }

    /** The batch up to which the leader has dropped its log. */
    BatchId dropped() {
        return new BatchId(
                batch.getLong(ReplicationBatchEncoder.DROPPED_TERM_OFFSET, ReplicationBatchEncoder.ORDER),
                batch.getLong(ReplicationBatchEncoder.DROPPED_SEQUENCE_OFFSET, ReplicationBatchEncoder.ORDER));
    }

    /** Advances to the next record; returns false at the end. */
    boolean next() {
        if (next == batch.capacity()) {
            return false;
        }
        current = next;
        next += RecordPrefix.LENGTH + length();
        return true;
    }

    int type() {
        return RecordPrefix.type(batch, current);
    }

    boolean endsGroup() {
        return RecordPrefix.endsGroup(batch, current);
    }

    int version() {
        return RecordPrefix.version(batch, current);
    }

    DirectBuffer buffer() {
        return batch;
    }

    int offset() {
        return current + RecordPrefix.LENGTH;
    }

    int length() {
        return RecordPrefix.bodyLength(batch, current);
    }
}
