package io.epona.journal;

import io.epona.buffer.NioBuffer;
import io.epona.journal.segment.JournalRecordChecksum;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.JournalSegmentCatalog;
import io.epona.journal.segment.JournalWriteBuffer;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SlidingFileWindow;
import io.epona.journal.segment.TransientRecordBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/** Iterates over a log, reading from the in-memory tail where possible and otherwise from the files in large blocks. */
final class SegmentJournalCursor implements JournalCursor {
    private static final int WINDOW_LENGTH = 256 * 1024;

    private final JournalSegmentCatalog catalog;
    private final LongFunction<JournalWriteBuffer> inMemory;
    private final JournalRecordChecksum checksum;
    private final LongSupplier durablePosition;
    private final BiConsumer<Long, String> onDamaged;
    private final long limit;
    private final TransientRecordBuffers transients;
    private NioBuffer view = new NioBuffer();

    /** Null until a file is read: a cursor that follows the end of the log may never need it. */
    private ByteBuffer bytes;

    private long windowStart;
    private long windowEnd;
    private long position;

    /**
     * @param inMemory finds the buffer of a record; null to read it from its file
     * @param durablePosition the limit for reads from files; later records are in memory
     */
    SegmentJournalCursor(
            JournalSegmentCatalog catalog,
            LongFunction<JournalWriteBuffer> inMemory,
            TransientRecordBuffers transients,
            JournalRecordChecksum checksum,
            LongSupplier durablePosition,
            BiConsumer<Long, String> onDamaged,
            long position,
            long limit) {
        this.catalog = catalog;
        this.inMemory = inMemory;
        this.transients = transients;
        this.onDamaged = onDamaged;
        this.checksum = checksum;
        this.durablePosition = durablePosition;
        this.position = position;
        this.limit = limit;
    }

    private void allocate(int length) {
        bytes = ByteBuffer.allocateDirect(length).order(ByteOrder.LITTLE_ENDIAN);
        view.wrap(bytes.duplicate());
        windowEnd = windowStart;
    }

    @Override
    public boolean next(JournalRecordView record) {
        do {
            int segment = enterSegment();
            if (segment < 0) {
                return false;
            }
            JournalWriteBuffer buffer = inMemory.apply(position);
            if (buffer != null) {
                record.point(buffer.view(), buffer.offset(position), position);
            } else {
                read(segment, record);
            }
            position += record.recordLength();
        } while (record.type() <= 0);
        return true;
    }

    /** Advances to the next record position. Returns its segment, or -1 at the limit. */
    private int enterSegment() {
        while (position < limit) {
            int segment = catalog.indexOf(position);
            if (segment < 0) {
                throw new IllegalArgumentException("position lies in no segment: position=" + position);
            }
            position = Math.max(position, catalog.firstRecord(segment));
            if (position < catalog.recordEnd(segment)) {
                return position < limit ? segment : -1;
            }
            position = catalog.end(segment);
        }
        return -1;
    }

    private void read(int segment, JournalRecordView record) {
        try {
            require(segment, JournalRecordFormat.HEADER_LENGTH);
            int length = JournalRecordFormat.recordLength(checkedBodyLength(segment));
            require(segment, length);
            verify(segment, length);
            record.point(view, index(), position);
        } catch (IOException e) {
            throw new JournalFailedException("cannot read a record: " + location(segment), e);
        }
        if (bytes.capacity() > TransientRecordBuffers.MAX_KEPT_LENGTH) {
            transients.add(view);
            view = new NioBuffer();
            bytes = null;
            windowEnd = windowStart;
        }
    }

    /**
     * The damaged record's length cannot be trusted, so every aligned position is tried. A checksum covers the record's
     * position, so a copy of a record inside a body is not accepted.
     */
    @Override
    public void skipDamage() {
        int segment = catalog.requireIndexOf(position);
        long end = Math.min(catalog.recordEnd(segment), durablePosition.getAsLong());
        try {
            do {
                position += Long.BYTES;
            } while (position < end && !isAtIntactRecord(segment, end));
        } catch (IOException e) {
            throw new JournalFailedException("cannot read a record: " + location(segment), e);
        }
    }

    private boolean isAtIntactRecord(int segment, long end) throws IOException {
        if (!load(segment, JournalRecordFormat.HEADER_LENGTH)) {
            // The file ends here, and nothing intact follows.
            position = end;
            return false;
        }
        int bodyLength = JournalRecordFormat.bodyLength(view, index());
        return JournalRecordFormat.isPlausible(view, index())
                && fits(bodyLength, end)
                && load(segment, JournalRecordFormat.recordLength(bodyLength))
                && storedChecksum() == computedChecksum(JournalRecordFormat.recordLength(bodyLength));
    }

    private boolean fits(int bodyLength, long end) {
        return JournalRecordFormat.hasValidLength(view, index())
                && position + JournalRecordFormat.recordLength(bodyLength) <= end;
    }

    private int storedChecksum() {
        return view.getInt(index() + JournalRecordFormat.CRC_OFFSET);
    }

    private int computedChecksum(int length) {
        int computed = checksum.compute(bytes.clear(), index(), length, position);
        bytes.clear();
        return computed;
    }

    private int index() {
        return (int) (position - windowStart);
    }

    private void require(int segment, int length) throws IOException {
        if (!load(segment, length)) {
            throw damaged("segment ends within a record: " + location(segment));
        }
    }

    /** Loads bytes at the current position into the window. Returns false if the file ends before them. */
    private boolean load(int segment, int length) throws IOException {
        if (position >= windowStart && position + length <= windowEnd) {
            return true;
        }
        if (bytes == null) {
            allocate(WINDOW_LENGTH);
        }
        if (length > bytes.capacity()) {
            allocate(SlidingFileWindow.grownCapacity(bytes.capacity(), length));
        }
        long end = Math.min(catalog.end(segment), durablePosition.getAsLong());
        bytes.clear().limit((int) Math.max(0, Math.min(bytes.capacity(), end - position)));
        windowStart = position;
        windowEnd = position;
        windowEnd += catalog.read(segment, position - catalog.base(segment), bytes);
        return position + length <= windowEnd;
    }

    private int checkedBodyLength(int segment) {
        int bodyLength = JournalRecordFormat.bodyLength(view, index());
        if (JournalRecordFormat.type(view, index()) == 0 || !fits(bodyLength, catalog.recordEnd(segment))) {
            throw damaged("no record starts at this position: " + location(segment));
        }
        return bodyLength;
    }

    private void verify(int segment, int length) {
        int expected = storedChecksum();
        int actual = computedChecksum(length);
        if (expected != actual) {
            throw damaged("checksum of a record does not match: " + location(segment) + " expected="
                    + Integer.toHexString(expected) + " actual=" + Integer.toHexString(actual));
        }
    }

    private JournalFailedException damaged(String description) {
        onDamaged.accept(position, description);
        return JournalFailedException.damage(description);
    }

    private String location(int segment) {
        return "segment=" + SegmentHeader.fileName(catalog.base(segment)) + " position=" + position;
    }

    @Override
    public long position() {
        return position;
    }
}
