package io.epona.journal.segment;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The checksum of a record: CRC-32C over the journal id, the record's position, and the whole record except the
 * checksum.
 *
 * <p>Including the position invalidates a record's bytes anywhere else, whether copied or left over in a recycled file.
 * Including the id invalidates records of another journal, so that a body that contains a copy of a journal cannot be
 * mistaken for part of this one. Not thread-safe.
 */
public final class JournalRecordChecksum {
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer salt = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);

    public JournalRecordChecksum(long journalId) {
        salt.putLong(0, journalId);
    }

    /**
     * @param bytes whose position and limit are changed
     * @param length of the record with header and padding
     */
    public int compute(ByteBuffer bytes, int offset, int length, long position) {
        salt.putLong(Long.BYTES, position);
        crc.reset();
        crc.update(salt.array(), 0, salt.capacity());
        bytes.limit(offset + length).position(offset + JournalRecordFormat.CRC_OFFSET + Integer.BYTES);
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
