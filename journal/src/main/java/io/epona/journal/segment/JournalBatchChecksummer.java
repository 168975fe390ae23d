package io.epona.journal.segment;

import io.epona.buffer.NioBuffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Fills in the synced position of batch records, and all checksums, just before records are written. Writer only. */
public final class JournalBatchChecksummer {
    private final JournalRecordChecksum checksum;
    private final ByteBuffer closeMarker =
            ByteBuffer.allocateDirect(JournalRecordFormat.BATCH_LENGTH).order(ByteOrder.LITTLE_ENDIAN);

    public JournalBatchChecksummer(long journalId) {
        checksum = new JournalRecordChecksum(journalId);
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
            int length = JournalRecordFormat.recordLength(bytes.getInt(offset + JournalRecordFormat.LENGTH_OFFSET));
            if (bytes.getShort(offset + JournalRecordFormat.TYPE_OFFSET) == JournalRecordFormat.TYPE_BATCH) {
                bytes.putLong(offset + JournalRecordFormat.SYNCED_POSITION_OFFSET, syncedPosition);
            }
            int crc = checksum.compute(bytes, offset, length, position + (offset - start));
            bytes.clear();
            bytes.putInt(offset + JournalRecordFormat.CRC_OFFSET, crc);
            offset += length;
        }
        assert offset == end : "records end elsewhere than published: offset=" + offset + " end=" + end;
    }

    /** Builds a batch record that declares everything before its own position synced. Valid until the next call. */
    public ByteBuffer sealCloseMarker(long position, long timestampMs) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(closeMarker.duplicate());
        int bodyLength = JournalRecordFormat.BATCH_LENGTH - JournalRecordFormat.HEADER_LENGTH;
        JournalRecordFormat.start(buffer, 0, JournalRecordFormat.TYPE_BATCH, 0, bodyLength);
        JournalRecordFormat.putTimestampMs(buffer, 0, timestampMs);
        seal(closeMarker, 0, JournalRecordFormat.BATCH_LENGTH, position, position);
        return closeMarker.clear();
    }
}
