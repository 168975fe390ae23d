package io.epona.tools.inspect;

import io.epona.buffer.NioBuffer;
import io.epona.journal.segment.JournalRecordChecksum;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.SegmentHeader;
import io.epona.logging.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads a segment file without trusting its content. Used by tools to read files
 * that the journal rejects, or individual records. Blocks while it reads. Not thread-safe.
 */
public final class RawJournalSegmentReader implements Closeable {
    /** Segment sizes are multiples of this. */
    public static final int LENGTH_UNIT = 4096;

    private static final int ALIGNMENT = 8;
    private static final int WINDOW_LENGTH = 16 * 1024;

    private final Path file;
    private final FileChannel channel;
    private final long base;
    private final long length;
    private final SegmentHeader header;
    private final boolean isHeaderIntact;
    private final NioBuffer fields = new NioBuffer();
    private ByteBuffer window = allocate(WINDOW_LENGTH).limit(0);
    private long windowOffset;

    private RawJournalSegmentReader(Path file, FileChannel channel, long base) throws IOException {
        this.file = file;
        this.channel = channel;
        this.base = base;
        length = channel.size();
        // The missing part of a truncated header reads as zeros.
        byte[] bytes = new byte[SegmentHeader.LENGTH];
        fill(ByteBuffer.wrap(bytes), 0);
        header = SegmentHeader.decode(bytes);
        isHeaderIntact = SegmentHeader.isIntact(bytes);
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
        return isHeaderIntact;
    }

    /** The fields of the header, intact or not. */
    public SegmentHeader header() {
        return header;
    }

    /** Position of the first record, if there is one. */
    public long firstRecordPosition() {
        return base + SegmentHeader.LENGTH;
    }

    /**
     * Reads the record at a position.
     *
     * @return its header and body, valid until the next read; null if there is no valid record of this journal
     */
    ByteBuffer record(long journalId, long position) throws IOException {
        ByteBuffer record = unverifiedRecord(position);
        if (record == null) {
            return null;
        }
        int checksum = new JournalRecordChecksum(journalId).compute(record.duplicate(), 0, record.capacity(), position);
        return record.getInt(JournalRecordFormat.CRC_OFFSET) == checksum ? record : null;
    }

    /** Returns the record at a position without verifying its checksum, or null if its header is implausible. */
    ByteBuffer unverifiedRecord(long position) throws IOException {
        long offset = position - base;
        if (offset < SegmentHeader.LENGTH || offset + JournalRecordFormat.HEADER_LENGTH > length) {
            return null;
        }
        int index = require(offset, JournalRecordFormat.HEADER_LENGTH);
        if (index < 0) {
            return null;
        }
        fields.wrap(window);
        int bodyLength = JournalRecordFormat.bodyLength(fields, index);
        boolean isRecord = JournalRecordFormat.type(fields, index) != 0;
        if (!isRecord || !JournalRecordFormat.hasValidLength(fields, index)) {
            return null;
        }
        int recordLength = JournalRecordFormat.recordLength(bodyLength);
        if (offset + recordLength > length) {
            return null;
        }
        index = require(offset, recordLength);
        return index < 0 ? null : window.slice(index, recordLength).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Derives from the records the journal id, or one that yields the same checksums.
     *
     * @return null if no two consecutive records yield the same id
     */
    public Long solveJournalId() throws IOException {
        JournalIdRecovery solver = new JournalIdRecovery();
        for (long at = base + SegmentHeader.LENGTH; at - base < length; at += ALIGNMENT) {
            ByteBuffer record = unverifiedRecord(at);
            if (record != null && isPlausible(record)) {
                long next = at + record.capacity();
                long id = solver.solve(at, record);
                if (record(id, next) != null) {
                    return id;
                }
            }
        }
        return null;
    }

    private boolean isPlausible(ByteBuffer record) {
        fields.wrap(record);
        return JournalRecordFormat.isPlausible(fields, 0);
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

    /** @return the index in the window at which the range starts; -1 if a running broker has truncated the file */
    private int require(long offset, int count) throws IOException {
        if (offset < windowOffset || offset + count > windowOffset + window.limit()) {
            if (count > window.capacity()) {
                window = allocate(Math.max(count, 2 * window.capacity()));
            }
            fill(window.clear(), offset);
            windowOffset = offset;
        }
        return offset + count > windowOffset + window.limit() ? -1 : (int) (offset - windowOffset);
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
