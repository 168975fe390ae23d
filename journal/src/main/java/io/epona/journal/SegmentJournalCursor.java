package io.epona.journal;

import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.JournalSegmentCatalog;
import io.epona.journal.segment.JournalWriteBuffer;
import io.epona.journal.segment.TransientRecordBuffers;
import java.util.function.LongFunction;

/** Iterates over a log, reading from the in-memory tail where possible and otherwise ahead in the files. */
final class SegmentJournalCursor implements JournalCursor {
    /** A cursor reads ahead by this much, plus the distance that it has come, so that a short scan reads little. */
    private static final int MIN_READ_AHEAD = 64 * 1024;

    private final JournalSegmentCatalog catalog;
    private final LongFunction<JournalWriteBuffer> inMemory;
    private final TransientRecordBuffers transients;
    private final SegmentReads reads;
    private final RecordWindow window;
    private final long start;
    private final long limit;
    private long position;

    /** Where the cursor next extends what it reads ahead. */
    private long readAheadPosition;

    /** @param inMemory finds the buffer of a record; null to read it from its file */
    SegmentJournalCursor(
            JournalSegmentCatalog catalog,
            LongFunction<JournalWriteBuffer> inMemory,
            TransientRecordBuffers transients,
            SegmentReads reads,
            RecordWindow window,
            long position,
            long limit) {
        this.catalog = catalog;
        this.inMemory = inMemory;
        this.transients = transients;
        this.reads = reads;
        this.window = window;
        this.start = position;
        this.position = position;
        this.limit = limit;
    }

    @Override
    public boolean fetch() {
        int skipped;
        for (long at = recordAt(position); at < limit && reads.isAttached(); at = recordAt(at + skipped)) {
            JournalWriteBuffer buffer = inMemory.apply(at);
            if (buffer == null && !fetchFromFile(at)) {
                return false;
            }
            skipped = buffer == null
                    ? reads.internalLength(at)
                    : JournalRecordFormat.internalLength(buffer.view(), buffer.offset(at));
            if (skipped == 0) {
                break;
            }
        }
        return true;
    }

    private boolean fetchFromFile(long at) {
        int segment = catalog.indexOf(at);
        int minLength = Math.min(MIN_READ_AHEAD, reads.maxReadAheadLength());
        boolean isFetched = reads.fetchFromFile(segment, at, (int) Math.min(limit - at, minLength));
        if (!isFetched || at >= readAheadPosition) {
            long length = Math.min(MIN_READ_AHEAD + at - start, reads.maxReadAheadLength());
            reads.readAhead(segment, at, Math.min(limit, at + length));
            readAheadPosition = at + length / 4;
        }
        return isFetched;
    }

    @Override
    public boolean next(JournalRecordView record) {
        do {
            position = recordAt(position);
            if (position >= limit) {
                return false;
            }
            JournalWriteBuffer buffer = inMemory.apply(position);
            if (buffer != null) {
                record.point(buffer.view(), buffer.offset(position), position);
            } else {
                window.read(position, record);
                window.shrink(transients);
            }
            position += record.recordLength();
        } while (record.type() <= 0);
        return true;
    }

    /** Skips the unused end and the header of a segment. The result is a record's position, or not before the limit. */
    private long recordAt(long from) {
        long at = from;
        while (at < limit) {
            int segment = catalog.requireIndexOf(at);
            at = Math.max(at, catalog.firstRecord(segment));
            if (at < catalog.recordEnd(segment)) {
                return at;
            }
            at = catalog.end(segment);
        }
        return at;
    }

    @Override
    public void skipDamage() {
        position = window.skipDamage(position);
    }

    @Override
    public long position() {
        return position;
    }
}
