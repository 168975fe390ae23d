package io.epona.broker.replica;

import io.epona.broker.effects.BatchLinkedDecoder;
import io.epona.broker.effects.BatchLinkedEncoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.storage.effect.EffectType;
import io.epona.buffer.NioBuffer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The first record of a batch, which chains it to the batches before. A follower applies a batch only if its own
 * journal has the history that the leader's has. The link is not stored; {@link LastCommittedJournalBatch} keeps its
 * outcome.
 *
 * @param previousHash of the leader's journal before this batch
 * @param checksum CRC-32C of the batch without this record
 */
record ReplicationBatchHeader(long clusterId, long previousHash, int checksum) {
    static final int TYPE = BatchLinkedEncoder.TEMPLATE_ID;
    static final int SINCE_VERSION = EffectType.BATCH_LINKED.sinceVersion();
    static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + BatchLinkedEncoder.BLOCK_LENGTH;

    /** Odd, so that the hash keeps every difference between two histories. */
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    static ReplicationBatchHeader read(DirectBuffer buffer, int offset) {
        BatchLinkedDecoder decoder =
                new BatchLinkedDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        return new ReplicationBatchHeader(decoder.clusterId(), decoder.previousHash(), decoder.checksum());
    }

    void write(MutableDirectBuffer buffer, int offset) {
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        new BatchLinkedEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .clusterId(clusterId)
                .previousHash(previousHash)
                .checksum(checksum);
        header.version(SINCE_VERSION);
    }

    /** The running hash with this batch. */
    long hash() {
        return (previousHash + Integer.toUnsignedLong(checksum) + 1) * MULTIPLIER;
    }

    /** @param recordsOffset where the records after the link begin */
    static int checksum(NioBuffer batch, int recordsOffset) {
        CRC32C crc = new CRC32C();
        update(crc, batch, 0, ReplicationBatchEncoder.HEADER_LENGTH);
        update(crc, batch, recordsOffset, batch.capacity() - recordsOffset);
        return (int) crc.getValue();
    }

    static void update(CRC32C crc, DirectBuffer buffer, int offset, int length) {
        int start = buffer.wrapAdjustment() + offset;
        if (buffer.byteArray() != null) {
            crc.update(buffer.byteArray(), start, length);
        } else {
            crc.update(buffer.byteBuffer().duplicate().clear().slice(start, length));
        }
    }
}
