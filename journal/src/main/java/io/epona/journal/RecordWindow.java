package io.epona.journal;

import io.epona.buffer.NioBuffer;
import io.epona.journal.segment.JournalRecordChecksum;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.JournalSegmentCatalog;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SlidingFileWindow;
import io.epona.journal.segment.TransientRecordBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.BiConsumer;

/**
 * One reader's copy of a durable record, with its checksum verified. A record that has not been fetched is read from
 * its file together with the following bytes, which blocks. Owner thread only.
 */
final class RecordWindow {
    private static final int MIN_CAPACITY = 32 * 1024;

    private final JournalSegmentCatalog catalog;
    private final SegmentReads reads;
    private final JournalRecordChecksum checksum;
    private final BiConsumer<Long, String> onDamaged;
    private final int blockLength;
    private NioBuffer view = new NioBuffer();

    /** Null until a file is read: a reader that follows the end of the log may never need it. */
    private ByteBuffer bytes;

    private long start;
    private long end;

    /** The record that was read last. A caller may keep many values in it, and read it once for each. */
    private long verifiedPosition = -1;

    /** @param blockLength how much a blocking read reads at least */
    RecordWindow(
            JournalSegmentCatalog catalog,
            SegmentReads reads,
            long journalId,
            int blockLength,
            BiConsumer<Long, String> onDamaged) {
        this.catalog = catalog;
        this.reads = reads;
        this.checksum = new JournalRecordChecksum(journalId);
        this.blockLength = blockLength;
        this.onDamaged = onDamaged;
    }

    /** Points a view at a record, which may be one of the journal's internal ones. */
    void read(long position, JournalRecordView record) {
        if (position != verifiedPosition) {
            int segment = catalog.requireIndexOf(position);
            require(segment, position, JournalRecordFormat.HEADER_LENGTH);
            if (JournalRecordFormat.type(view, index(position)) == 0 || !fits(position, catalog.recordEnd(segment))) {
                throw noRecordAt(position);
            }
            require(segment, position, recordLength(position));
            verify(position);
            verifiedPosition = position;
        }
        record.point(view, index(position), position);
    }

    /** Gives up the buffer if a very long record has enlarged it. Views stay valid until the next flush. */
    void shrink(TransientRecordBuffers transients) {
        if (bytes.capacity() > TransientRecordBuffers.MAX_KEPT_LENGTH) {
            transients.add(view);
            view = new NioBuffer();
            bytes = null;
            end = start;
            verifiedPosition = -1;
        }
    }

    /**
     * Returns the next intact record after a damaged one, or the end of the segment's records. The damaged length
     * cannot be trusted, so every aligned position is tried. A checksum covers the record's position, so a copy of a
     * record inside a body is not accepted.
     */
    long skipDamage(long damaged) {
        int segment = catalog.requireIndexOf(damaged);
        long limit = reads.readableEnd(segment);
        long at = damaged + Long.BYTES;
        for (; at < limit && load(segment, at, JournalRecordFormat.HEADER_LENGTH); at += Long.BYTES) {
            if (JournalRecordFormat.isPlausible(view, index(at))
                    && fits(at, limit)
                    && load(segment, at, recordLength(at))
                    && storedChecksum(at) == computedChecksum(at)) {
                return at;
            }
        }
        return Math.max(at, limit);
    }

    private int index(long position) {
        return (int) (position - start);
    }

    private int recordLength(long position) {
        return JournalRecordFormat.recordLength(JournalRecordFormat.bodyLength(view, index(position)));
    }

    private boolean fits(long position, long limit) {
        return JournalRecordFormat.hasValidLength(view, index(position)) && position + recordLength(position) <= limit;
    }

    private void require(int segment, long position, int length) {
        if (!load(segment, position, length)) {
            throw damaged(position, "segment ends within a record: " + location(position));
        }
    }

    /** Loads bytes into the window. Returns false if the file or its durable records end before them. */
    private boolean load(int segment, long position, int length) {
        if (position >= start && position + length <= end) {
            return true;
        }
        long available = reads.readableEnd(segment) - position;
        if (length > available) {
            return false;
        }
        verifiedPosition = -1;
        start = position;
        end = position;
        try {
            if (reads.copyFetched(segment, position, length, buffer(length))) {
                end += length;
            } else {
                int wanted = (int) Math.min(available, Math.max(length, blockLength));
                end += catalog.read(segment, position - catalog.base(segment), buffer(wanted));
            }
        } catch (IOException e) {
            throw new JournalFailedException("cannot read a record: " + location(position), e);
        }
        return position + length <= end;
    }

    private ByteBuffer buffer(int length) {
        if (bytes == null || length > bytes.capacity()) {
            int capacity = bytes == null
                    ? Math.max(MIN_CAPACITY, length)
                    : SlidingFileWindow.grownCapacity(bytes.capacity(), length);
            bytes = ByteBuffer.allocateDirect(capacity).order(ByteOrder.LITTLE_ENDIAN);
            view.wrap(bytes.duplicate());
        }
        return bytes.clear().limit(length);
    }

    private int storedChecksum(long position) {
        return view.getInt(index(position) + JournalRecordFormat.CRC_OFFSET);
    }

    private int computedChecksum(long position) {
        return checksum.compute(bytes.clear(), index(position), recordLength(position), position);
    }

    private void verify(long position) {
        int expected = storedChecksum(position);
        int actual = computedChecksum(position);
        if (expected != actual) {
            throw damaged(
                    position,
                    "checksum of a record does not match: " + location(position) + " expected="
                            + Integer.toHexString(expected) + " actual=" + Integer.toHexString(actual));
        }
    }

    JournalFailedException noRecordAt(long position) {
        return damaged(position, "no record starts at this position: " + location(position));
    }

    private JournalFailedException damaged(long position, String description) {
        onDamaged.accept(position, description);
        return JournalFailedException.damage(description);
    }

    private String location(long position) {
        return "segment=" + SegmentHeader.fileName(catalog.base(catalog.indexOf(position))) + " position=" + position;
    }
}
