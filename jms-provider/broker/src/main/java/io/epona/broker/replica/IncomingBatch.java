package io.epona.broker.replica;

import io.epona.buffer.NioBuffer;
import org.agrona.DirectBuffer;

/** Iterates over the records of a batch that an {@link OutgoingBatch} encoded. */
final class IncomingBatch {
    private final NioBuffer batch = new NioBuffer();
    private int next;
    private int current;

    void wrap(DirectBuffer buffer, int offset, int length) {
        batch.wrap(buffer, offset, length);
        next = OutgoingBatch.HEADER_LENGTH;
    }

    /**
     * Reads the link record and skips it; null if the batch has none.
     *
     * @throws ResyncException if the batch does not match the link's checksum
     */
    BatchLink readLink() {
        if (!next() || type() != BatchLink.TYPE) {
            next = OutgoingBatch.HEADER_LENGTH;
            return null;
        }
        BatchLink link = BatchLink.read(batch, offset());
        if (link.checksum() != BatchLink.checksum(batch, next)) {
            throw new ResyncException(ResyncReason.RAFT_STATE_LOST, "batch in the Raft log fails its checksum");
        }
        return link;
    }

    long timeMs() {
        return batch.getLong(OutgoingBatch.TIME_OFFSET, OutgoingBatch.ORDER);
    }

    /** The batch up to which the leader has dropped its log. */
    Place dropped() {
        return new Place(
                batch.getLong(OutgoingBatch.DROPPED_TERM_OFFSET, OutgoingBatch.ORDER),
                batch.getLong(OutgoingBatch.DROPPED_SEQUENCE_OFFSET, OutgoingBatch.ORDER));
    }

    /** Advances to the next record; returns false at the end. */
    boolean next() {
        if (next == batch.capacity()) {
            return false;
        }
        current = next;
        next += OutgoingBatch.PREFIX_LENGTH + length();
        return true;
    }

    private int typeAndEnd() {
        return batch.getShort(current + OutgoingBatch.TYPE_OFFSET, OutgoingBatch.ORDER) & 0xFFFF;
    }

    int type() {
        return typeAndEnd() & ~OutgoingBatch.ENDS_GROUP;
    }

    boolean endsGroup() {
        return (typeAndEnd() & OutgoingBatch.ENDS_GROUP) != 0;
    }

    int version() {
        return batch.getShort(current + OutgoingBatch.VERSION_OFFSET, OutgoingBatch.ORDER) & 0xFFFF;
    }

    DirectBuffer buffer() {
        return batch;
    }

    int offset() {
        return current + OutgoingBatch.PREFIX_LENGTH;
    }

    int length() {
        return batch.getInt(current, OutgoingBatch.ORDER);
    }
}
