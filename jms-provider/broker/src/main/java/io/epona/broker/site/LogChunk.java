package io.epona.broker.site;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Consecutive records of the primary's log, possibly none. A chunk may end within a group.
 *
 * @param start the point that the chunk follows: an earlier chunk if it names one, or else a mark. With neither, the
 *     chunk begins a bootstrap
 * @param bootstrapSequence if it begins a bootstrap, the mark that completes it
 * @param records as {@link ShippedRecords} encodes them
 * @param checksum their CRC-32C
 * @param hasMore whether the primary has further durable records
 */
public record LogChunk(
        SiteRequest.Fetch start,
        LogOffset end,
        long bootstrapSequence,
        ByteBuffer records,
        int checksum,
        boolean hasMore) {
    /** Returns a view of the records that has its own buffer position. */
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
