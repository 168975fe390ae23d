package io.epona.journal;

import io.epona.journal.segment.JournalDamageMonitor;
import io.epona.journal.segment.JournalSegmentCatalog;
import io.epona.journal.segment.JournalTailCache;
import io.epona.journal.segment.JournalWriteBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/** Reads records and opens cursors, as {@link Journal} describes it. Owner thread only. */
final class JournalRecordReader {
    private static final int RECORD_BLOCK_LENGTH = 64 * 1024;
    private static final int CURSOR_BLOCK_LENGTH = 256 * 1024;

    private final JournalSegmentCatalog catalog;
    private final JournalTailCache hotTail;
    private final JournalRecordAppender appender;
    private final SegmentReads reads;
    private final long journalId;
    private final JournalDamageMonitor damage;
    private final RecordWindow window;

    JournalRecordReader(
            JournalSegmentCatalog catalog,
            JournalTailCache hotTail,
            JournalRecordAppender appender,
            SegmentReads reads,
            long journalId,
            JournalDamageMonitor damage) {
        this.catalog = catalog;
        this.hotTail = hotTail;
        this.appender = appender;
        this.reads = reads;
        this.journalId = journalId;
        this.damage = damage;
        window = new RecordWindow(catalog, reads, journalId, RECORD_BLOCK_LENGTH, damage::onDamaged);
    }

    void read(long position, JournalRecordView view) {
        if (position < catalog.base(0) || position >= appender.appendPosition()) {
            throw new IllegalArgumentException("position is outside the log: position=" + position + bounds());
        }
        JournalWriteBuffer buffer = hotTail.find(position);
        if (buffer != null) {
            view.point(buffer.view(), buffer.offset(position), position);
            return;
        }
        window.read(position, view);
        if (view.type() <= 0) {
            throw window.noRecordAt(position);
        }
    }

    byte[] readUnchecked(long position, int length) {
        int segment = catalog.requireIndexOf(position);
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(length, catalog.end(segment) - position));
        try {
            catalog.read(segment, position - catalog.base(segment), bytes);
        } catch (IOException e) {
            throw new JournalFailedException("cannot read a damaged record: position=" + position, e);
        }
        return bytes.array();
    }

    JournalCursor cursor(long position, long limit) {
        return cursor(position, limit, hotTail::find, damage::onDamaged);
    }

    JournalCursor fileCursor(long position, long limit, LongSupplier durablePosition) {
        reads.discard(position, limit);
        return cursor(
                position, limit, at -> at < durablePosition.getAsLong() ? null : hotTail.find(at), damage::onLatent);
    }

    private JournalCursor cursor(
            long position, long limit, LongFunction<JournalWriteBuffer> inMemory, BiConsumer<Long, String> onDamaged) {
        if (position < catalog.base(0) || limit > appender.appendPosition()) {
            throw new IllegalArgumentException(
                    "range is outside the log: position=" + position + " limit=" + limit + bounds());
        }
        RecordWindow own = new RecordWindow(catalog, reads, journalId, CURSOR_BLOCK_LENGTH, onDamaged);
        return new SegmentJournalCursor(catalog, inMemory, hotTail.transients(), reads, own, position, limit);
    }

    private String bounds() {
        return " oldestPosition=" + catalog.base(0) + " appendPosition=" + appender.appendPosition();
    }
}
