package io.epona.tools.inspect;

import io.epona.logging.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Reads a segment file according to the documented format, without trusting its content. Used by tools to read files
 * that the journal rejects, or individual records. Blocks while it reads. Not thread-safe.
 */
public final class RawJournalSegmentReader implements Closeable {
    /** The size of the segment header, which precedes the records. */
    public static final int HEADER_LENGTH = 72;
    /** Segment sizes are multiples of this. */
    public static final int LENGTH_UNIT = 4096;
    /** The size of a record's header, which precedes its body. */
    static final int RECORD_HEADER_LENGTH = 24;

    private static final long MAGIC = 0x4C4E4A414E4F5045L;
    private static final int BLOCK_LENGTH_OFFSET = 8;
    private static final int VERSION_OFFSET = 14;
    private static final int CRC_OFFSET = 16;
    private static final int LENGTH_OFFSET = 20;
    private static final int JOURNAL_ID_OFFSET = 24;
    private static final int BASE_OFFSET = 32;
    private static final int PREVIOUS_END_OFFSET = 40;
    private static final int SYNCED_OFFSET = 48;
    private static final int FORMER_BASE_OFFSET = 64;
    private static final long NO_FORMER_BASE = -1;
    private static final long NOT_BEGUN = -1;
    private static final int VERSION = 3;
    private static final int TYPE_OFFSET = 8;
    private static final int FLAGS_OFFSET = 12;
    private static final int RESERVED_OFFSET = 14;
    private static final int MAX_BODY_LENGTH = 32 * 1024 * 1024;
    private static final int ALIGNMENT = 8;
    private static final int WINDOW_LENGTH = 16 * 1024;

    private final Path file;
    private final FileChannel channel;
    private final long base;
    private final long length;
    private final ByteBuffer header;
    private ByteBuffer window = allocate(WINDOW_LENGTH).limit(0);
    private long windowOffset;

    private RawJournalSegmentReader(Path file, FileChannel channel, long base) throws IOException {
        this.file = file;
        this.channel = channel;
        this.base = base;
        length = channel.size();
        header = allocate(HEADER_LENGTH);
        fill(header, 0);
        // The missing part of a truncated header reads as zeros.
        header.clear();
    }

    private static ByteBuffer allocate(int capacity) {
        return ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Opens a file whose first byte is at this position of the log. */
    public static RawJournalSegmentReader open(Path file, long base) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            return new RawJournalSegmentReader(file, channel, base);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** The size of the file, which may be less than that of the segment. */
    public long length() {
        return length;
    }

    /** Whether the header has the right magic, length and checksum. */
    public boolean isHeaderIntact() {
        return header.getLong(0) == MAGIC
                && header.getShort(BLOCK_LENGTH_OFFSET) == HEADER_LENGTH - CRC_OFFSET
                && header.getInt(CRC_OFFSET) == headerChecksum(header.array());
    }

    private static int headerChecksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, CRC_OFFSET);
        crc.update(bytes, LENGTH_OFFSET, HEADER_LENGTH - LENGTH_OFFSET);
        return (int) crc.getValue();
    }

    /** Position of the first record, if there is one. */
    public long firstRecordPosition() {
        return base + HEADER_LENGTH;
    }

    /** The journal id in the header. */
    public long journalId() {
        return header.getLong(JOURNAL_ID_OFFSET);
    }

    /** The base position in the header. */
    public long headerBase() {
        return header.getLong(BASE_OFFSET);
    }

    /** The segment size in the header. */
    public int segmentLength() {
        return header.getInt(LENGTH_OFFSET);
    }

    /** The end of the previous segment's records, according to the header. */
    public long previousEnd() {
        return header.getLong(PREVIOUS_END_OFFSET);
    }

    /** Whether the header marks the file as part of the log rather than as the preallocated next segment. */
    public boolean hasBegun() {
        return previousEnd() != NOT_BEGUN;
    }

    /** Builds a valid header from the existing one. It declares only the data before this segment as synced. */
    public byte[] rebuiltHeader(long journalId, int newLength, long previousEnd) {
        ByteBuffer bytes = allocate(HEADER_LENGTH).put(0, header, 0, HEADER_LENGTH);
        return header(bytes, journalId, base, newLength, previousEnd);
    }

    /** Builds a header for a missing segment. */
    public static byte[] header(long journalId, long base, int length, long previousEnd) {
        ByteBuffer bytes = allocate(HEADER_LENGTH).putLong(FORMER_BASE_OFFSET, NO_FORMER_BASE);
        return header(bytes, journalId, base, length, previousEnd);
    }

    private static byte[] header(ByteBuffer bytes, long journalId, long base, int length, long previousEnd) {
        bytes.putLong(0, MAGIC)
                .putShort(BLOCK_LENGTH_OFFSET, (short) (HEADER_LENGTH - CRC_OFFSET))
                .putShort(BLOCK_LENGTH_OFFSET + Short.BYTES, (short) 1)
                .putShort(BLOCK_LENGTH_OFFSET + Integer.BYTES, (short) 7667)
                .putShort(VERSION_OFFSET, (short) VERSION)
                .putInt(LENGTH_OFFSET, length)
                .putLong(JOURNAL_ID_OFFSET, journalId)
                .putLong(BASE_OFFSET, base)
                .putLong(PREVIOUS_END_OFFSET, previousEnd)
                .putLong(SYNCED_OFFSET, base);
        bytes.putInt(CRC_OFFSET, headerChecksum(bytes.array()));
        return bytes.array();
    }

    /**
     * Reads the record at a position.
     *
     * @return its header and body, valid until the next read; null if there is no valid record of this journal
     */
    ByteBuffer record(long journalId, long position) throws IOException {
        ByteBuffer record = unverifiedRecord(position);
        return record != null && record.getInt(0) == recordChecksum(journalId, position, record) ? record : null;
    }

    /** Returns the record at a position without verifying its checksum, or null if its header is implausible. */
    ByteBuffer unverifiedRecord(long position) throws IOException {
        long offset = position - base;
        if (offset < HEADER_LENGTH || offset + RECORD_HEADER_LENGTH > length) {
            return null;
        }
        int index = require(offset, RECORD_HEADER_LENGTH);
        int bodyLength = window.getInt(index + Integer.BYTES);
        boolean isRecord = window.getShort(index + TYPE_OFFSET) != 0;
        if (!isRecord || bodyLength < 0 || bodyLength > MAX_BODY_LENGTH) {
            return null;
        }
        int recordLength = RECORD_HEADER_LENGTH + bodyLength + ALIGNMENT - 1 & -ALIGNMENT;
        if (offset + recordLength > length) {
            return null;
        }
        index = require(offset, recordLength);
        return window.slice(index, recordLength).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Derives from the records the journal id, or one that yields the same checksums.
     *
     * @return null if no two consecutive records yield the same id
     */
    public Long solveJournalId() throws IOException {
        JournalIdRecovery solver = new JournalIdRecovery();
        for (long at = base + HEADER_LENGTH; at - base < length; at += ALIGNMENT) {
            ByteBuffer record = unverifiedRecord(at);
            if (record != null && record.getShort(FLAGS_OFFSET) >> 1 == 0 && record.getShort(RESERVED_OFFSET) == 0) {
                long next = at + record.capacity();
                long id = solver.solve(at, record);
                if (record(id, next) != null) {
                    return id;
                }
            }
        }
        return null;
    }

    private static int recordChecksum(long journalId, long position, ByteBuffer record) {
        CRC32C crc = new CRC32C();
        crc.update(allocate(2 * Long.BYTES).putLong(journalId).putLong(position).flip());
        crc.update(record.duplicate().position(Integer.BYTES));
        return (int) crc.getValue();
    }

    /**
     * Where the last valid record ends.
     *
     * @return {@link #firstRecordPosition} if there is none
     */
    public long recordsEnd(long journalId) throws IOException {
        long end = firstRecordPosition();
        long at = end;
        while (at - base < length) {
            ByteBuffer record = record(journalId, at);
            at += record == null ? ALIGNMENT : record.capacity();
            end = record == null ? end : at;
        }
        return end;
    }

    /** @return the index in the window at which the range starts */
    private int require(long offset, int count) throws IOException {
        if (offset < windowOffset || offset + count > windowOffset + window.limit()) {
            if (count > window.capacity()) {
                window = allocate(Math.max(count, 2 * window.capacity()));
            }
            fill(window.clear(), offset);
            windowOffset = offset;
        }
        return (int) (offset - windowOffset);
    }

    private void fill(ByteBuffer target, long offset) throws IOException {
        int count = 0;
        while (count >= 0 && target.hasRemaining()) {
            count = FileErrors.naming("read", file, () -> channel.read(target, offset + target.position()));
        }
        target.flip();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
