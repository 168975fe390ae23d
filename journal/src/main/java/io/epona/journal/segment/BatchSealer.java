package io.epona.journal.segment;

import io.epona.buffer.NioBuffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Fills in the synced position of batch records, and all checksums, just before records are written. Writer only. */
public final class BatchSealer {
    private final RecordChecksum checksum;
    private final ByteBuffer closeMarker =
            ByteBuffer.allocateDirect(RecordFormat.BATCH_LENGTH).order(ByteOrder.LITTLE_ENDIAN);

    public BatchSealer(long journalId) {
        checksum = new RecordChecksum(journalId);
    }

    /**
     * Seals the records from one offset up to another.
     *
     * @param bytes whose position and limit are changed
     * @param position of the first record
     */
    public void seal(ByteBuffer bytes, int start, int end, long position, long syncedPosition) {
        bytes.clear();
        int offset = start;
        while (offset < end) {
            int length = RecordFormat.recordLength(bytes.getInt(offset + RecordFormat.LENGTH_OFFSET));
            if (bytes.getShort(offset + RecordFormat.TYPE_OFFSET) == RecordFormat.TYPE_BATCH) {
                bytes.putLong(offset + RecordFormat.SYNCED_POSITION_OFFSET, syncedPosition);
            }
            int crc = checksum.compute(bytes, offset, length, position + (offset - start));
            bytes.clear();
            bytes.putInt(offset + RecordFormat.CRC_OFFSET, crc);
            offset += length;
        }
        assert offset == end : "records end elsewhere than published: offset=" + offset + " end=" + end;
    }

    /** Builds a batch record that declares everything before its own position synced. Valid until the next call. */
    public ByteBuffer sealCloseMarker(long position, long timestampMs) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(closeMarker.duplicate());
        int bodyLength = RecordFormat.BATCH_LENGTH - RecordFormat.HEADER_LENGTH;
        RecordFormat.start(buffer, 0, RecordFormat.TYPE_BATCH, 0, bodyLength);
        RecordFormat.putTimestampMs(buffer, 0, timestampMs);
        seal(closeMarker, 0, RecordFormat.BATCH_LENGTH, position, position);
        return closeMarker.clear();
    }
}
