package io.epona.journal;

import static io.epona.journal.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.timing.JournalThreading;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.MutableDirectBuffer;

/** An open journal, with the records recovered and appended and the events that its listener received. */
public final class TestJournal implements AutoCloseable, DurabilityListener {
    public static final int SEGMENT_LENGTH = 64 * 1024;

    final List<ExpectedRecord> recovered = new ArrayList<>();
    final List<ExpectedRecord> appended = new ArrayList<>();
    volatile long heardPosition;
    volatile Throwable heardFailure;
    volatile boolean waitsForSpace;
    private SegmentJournal journal;

    static JournalConfig.Builder config() {
        return JournalConfig.builder(Path.of("unused"))
                .segmentLength(SEGMENT_LENGTH)
                .writeBufferLength(4096)
                .hotTailLength(0)
                .readCacheLength(256 * 1024);
    }

    static TestJournal open(StorageDirectory directory) throws JournalOpenException {
        return open(directory, config().build());
    }

    static TestJournal open(StorageDirectory directory, JournalConfig config) throws JournalOpenException {
        TestJournal test = new TestJournal();
        test.journal = SegmentJournal.open(
                config,
                directory,
                () -> {},
                view -> test.recovered.add(ExpectedRecord.of(view)),
                test,
                JournalThreading.THREADED);
        return test;
    }

    static TestJournal open(JournalConfig config) throws JournalOpenException {
        TestJournal test = new TestJournal();
        test.journal = SegmentJournal.open(config, view -> test.recovered.add(ExpectedRecord.of(view)), test);
        return test;
    }

    /** Returns what recovery finds on a disk, without starting a journal. */
    static List<ExpectedRecord> recover(StorageDirectory directory) throws Exception {
        List<ExpectedRecord> found = new ArrayList<>();
        new JournalRecovery(directory, config().build(), view -> found.add(ExpectedRecord.of(view)))
                .run()
                .file()
                .close();
        return found;
    }

    SegmentJournal journal() {
        return journal;
    }

    long append(byte[] body, boolean endsGroup) {
        int type = 1 + appended.size() % JournalRecordFormat.MAX_TYPE;
        int version = appended.size() % 7;
        MutableDirectBuffer buffer = journal.claim(type, version, body.length);
        buffer.putBytes(journal.claimOffset(), body);
        long position = journal.commit(endsGroup);
        appended.add(new ExpectedRecord(position, type, version, ByteBuffer.wrap(body)));
        return position;
    }

    /** Appends a group of records of these lengths, each with distinct non-zero bytes. */
    void appendGroup(int... lengths) {
        for (int i = 0; i < lengths.length; i++) {
            byte[] body = new byte[lengths[i]];
            new Random(appended.size() * 31L + recovered.size()).nextBytes(body);
            for (int j = 0; j < body.length; j++) {
                body[j] |= 1;
            }
            append(body, i == lengths.length - 1);
        }
    }

    void flushAndAwait() {
        long position = journal.appendPosition();
        journal.flush(DurabilityLevel.FSYNC);
        await(() -> journal.durablePosition() == position || heardFailure != null, "durable position " + position);
        if (heardFailure != null) {
            throw new AssertionError("journal has failed", heardFailure);
        }
    }

    ExpectedRecord read(long position) {
        JournalRecordView view = new JournalRecordView();
        journal.read(position, view);
        return ExpectedRecord.of(view);
    }

    void assertReadsAll() {
        recovered.forEach(entry -> assertEquals(entry, read(entry.position())));
        appended.forEach(entry -> assertEquals(entry, read(entry.position())));
    }

    /** All that was recovered and appended, in order. */
    List<ExpectedRecord> all() {
        List<ExpectedRecord> all = new ArrayList<>(recovered);
        all.addAll(appended);
        return all;
    }

    @Override
    public void onDurable(long position) {
        heardPosition = position;
    }

    @Override
    public void onFailed(Throwable cause) {
        heardFailure = cause;
    }

    @Override
    public boolean waitsForSpace() {
        return waitsForSpace;
    }

    @Override
    public void close() {
        journal.close();
    }
}
