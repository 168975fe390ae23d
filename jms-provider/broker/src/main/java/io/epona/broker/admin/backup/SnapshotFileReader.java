package io.epona.broker.admin.backup;

import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.TreeMap;

/** Reads and hashes the synced part of segment files. Blocks; confined to the broker's thread for blocking work. */
final class SnapshotFileReader {
    private static final int BLOCK_LENGTH = 256 * 1024;

    /**
     * The last digest of each segment, by base position. Synced bytes never change, so repeated backups make the broker
     * read only what is new.
     */
    private final TreeMap<Long, Digest> digests = new TreeMap<>();

    private record Digest(long position, int length, byte[] value) {}

    void forgetBefore(long position) {
        digests.headMap(position).clear();
    }

    /** Returns nothing if the segment has a damaged record. */
    Optional<BackupChunk> read(SegmentRecords records, BackupRange range) throws IOException {
        JournalSegment segment = records.segment();
        long recordsEnd = records.end();
        int length = (int) Math.max(0, Math.min(range.maxLength(), recordsEnd - range.position()));
        Optional<byte[]> content = range.isDigest()
                ? digest(records, range.position(), length)
                : copy(records, range.position(), Math.min(length, BackupRange.MAX_CHUNK_LENGTH), recordsEnd);
        return content.map(bytes -> new BackupChunk(recordsEnd, segment.basePosition() + segment.length(), bytes));
    }

    /** Verifies the segment with its last chunk. */
    private static Optional<byte[]> copy(SegmentRecords records, long position, int length, long recordsEnd)
            throws IOException {
        byte[] content = new byte[length];
        records.readRaw(position, ByteBuffer.wrap(content));
        boolean isLast = length > 0 && position + length == recordsEnd;
        return isLast && !records.verify() ? Optional.empty() : Optional.of(content);
    }

    private Optional<byte[]> digest(SegmentRecords records, long position, int length) throws IOException {
        long base = records.segment().basePosition();
        Digest known = digests.get(base);
        if (known == null || known.position() != position || known.length() != length) {
            MessageDigest digest = BackupRange.newDigest();
            ByteBuffer block = ByteBuffer.allocate(Math.min(BLOCK_LENGTH, length));
            for (int done = 0; done < length; done += block.limit()) {
                records.readRaw(position + done, block.clear().limit(Math.min(block.capacity(), length - done)));
                digest.update(block.flip());
            }
            if (!records.verify()) {
                return Optional.empty();
            }
            known = new Digest(position, length, digest.digest());
            digests.put(base, known);
        }
        return Optional.of(known.value());
    }
}
