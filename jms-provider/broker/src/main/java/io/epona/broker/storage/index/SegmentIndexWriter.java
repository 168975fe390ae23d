package io.epona.broker.storage.index;

import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Builds the index of a segment on a dedicated thread, throttled to an eighth of a CPU. An index that a crash has lost
 * is rebuilt.
 */
final class SegmentIndexWriter {
    /** A full table takes 1 MiB of memory and less than 10 ms to sort. */
    private static final int ENTRIES_PER_TABLE = 128 * 1024;

    private static final int RECORDS_PER_THROTTLE_CHECK = 64;
    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int REST_FACTOR = 7;

    private final StorageDirectory directory;
    private final SegmentRecords records;
    private final List<String> properties;
    private final JournalRecordIndexKeys keys;
    private final long[] entries = new long[ENTRIES_PER_TABLE];
    private int count;
    private long offset;
    private long turnBeganNs = System.nanoTime();

    private SegmentIndexWriter(StorageDirectory directory, SegmentRecords records, List<String> properties) {
        this.directory = directory;
        this.records = records;
        this.properties = properties;
        this.keys = new JournalRecordIndexKeys(properties);
    }

    /**
     * Writes the index of a segment. Blocks until it is complete or the thread is interrupted.
     *
     * @throws IOException also if the segment was dropped in the meantime
     */
    static void write(StorageDirectory directory, SegmentRecords records, List<String> properties) throws IOException {
        new SegmentIndexWriter(directory, records, properties).write();
        directory.rename(
                JournalSegmentIndex.TEMPORARY_FILE,
                JournalSegmentIndex.fileName(records.segment().file()));
    }

    private void write() throws IOException {
        try (records;
                DiskFile file = records.limiter().limit(directory.open(JournalSegmentIndex.TEMPORARY_FILE))) {
            JournalRecordView record = new JournalRecordView();
            for (int i = 1; records.next(record); i++) {
                add(file, record);
                if (i % RECORDS_PER_THROTTLE_CHECK == 0) {
                    throttle();
                }
            }
            writeTable(file, keys.lastNumber());
        }
    }

    private void add(DiskFile file, JournalRecordView record) throws IOException {
        IntArrayList found = keys.of(record);
        long recordOffset = record.position() - records.segment().basePosition();
        for (int i = 0; i < found.size(); i++) {
            if (count == entries.length) {
                writeTable(file, -1);
            }
            entries[count++] = SegmentIndexTable.entry(found.getInt(i), recordOffset);
        }
    }

    private void writeTable(DiskFile file, long lastNumber) throws IOException {
        Arrays.sort(entries, 0, count);
        var table = SegmentIndexTable.encode(records, properties, lastNumber, entries, count);
        file.write(offset, table);
        offset += table.capacity();
        count = 0;
    }

    private void throttle() throws IOException {
        long workedNs = System.nanoTime() - turnBeganNs;
        if (workedNs > TURN_NS) {
            LockSupport.parkNanos(REST_FACTOR * workedNs);
            turnBeganNs = System.nanoTime();
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("indexing was interrupted");
        }
    }
}
