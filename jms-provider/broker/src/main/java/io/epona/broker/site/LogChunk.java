package io.epona.broker.site;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Consecutive records of the primary's log, possibly none. A chunk may end within a group.
 *
 * @param start what it follows: an earlier chunk, or else a mark, or else it begins a seed
 * @param seedSequence if it begins a seed, the mark that completes it
 * @param records as {@link ShippedRecords} encodes them
 * @param checksum their CRC-32C
 * @param hasMore whether the primary has further durable records
 */
public record LogChunk(
        SiteRequest.Fetch start, LogOffset end, long seedSequence, ByteBuffer records, int checksum, boolean hasMore) {
    /** A view with a position of its own. */
    @Override
    public ByteBuffer records() {
        return records.slice();
    }

    /** The size of the records. */
    public int length() {
        return records.remaining();
    }

    static int checksumOf(ByteBuffer records) {
        CRC32C crc = new CRC32C();
        crc.update(records);
        return (int) crc.getValue();
    }
}
