package io.epona.journal;

import static io.epona.journal.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.DiskFullSegmentReserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** The writer does not wait for the disk on behalf of anything but the records that it writes. */
class WriterStallTest {
    private static final int PAGE_LENGTH = 4096;
    private static final int LONG_GROUP = TestJournal.SEGMENT_LENGTH / 4;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final ObservedDirectory directory = new ObservedDirectory();

    @Test
    void shouldConfirmRecordsDuringALongRequestedFsync() throws Exception {
        try (TestJournal test = open()) {
            long requested = append(test, LONG_GROUP);
            CountDownLatch release = new CountDownLatch(1);
            directory.forceGate = release;
            try {
                test.journal().requestSync();
                await(() -> directory.isForcing, "start of the fsync");
                append(test, 100);
                assertTrue(test.journal().syncedPosition() < requested);
                await(() -> test.heardPosition > requested, "notification of the write");
                test.heardPosition = 0;
            } finally {
                release.countDown();
            }
            await(() -> test.journal().syncedPosition() == requested, "end of the fsync");
            await(() -> test.heardPosition > requested, "notification of the fsync");
        }
    }

    @Test
    void shouldFailWhenALongRequestedFsyncFails() throws Exception {
        TestJournal test = open();
        long requested = append(test, LONG_GROUP);
        disk.failNextForce(new IOException("Input/output error"));
        test.journal().requestSync();
        await(() -> test.heardFailure != null, "failure");
        assertTrue(test.journal().syncedPosition() < requested);
        assertThrows(JournalFailedException.class, test::close);
    }

    @Test
    void shouldWriteEachPageWholeBeforeWritingPartOfIt() throws Exception {
        try (TestJournal test = open()) {
            append(test, PAGE_LENGTH);
            directory.writes.clear();
            long wholeTo = 2 * PAGE_LENGTH;
            for (int length : new int[] {100, 3_000, 3_000, 9_000, 100, 4_000}) {
                append(test, length);
            }
            for (Write write : directory.writes) {
                assertTrue(write.to() % PAGE_LENGTH == 0 || write.to() < wholeTo, write + " wholeTo=" + wholeTo);
                wholeTo = Math.max(wholeTo, write.to());
            }
            assertTrue(wholeTo > 5 * PAGE_LENGTH);
            test.assertReadsAll();
        }
    }

    @Test
    void shouldReadNoPageOfARecycledSegment() throws Exception {
        try (TestJournal test = open()) {
            directory.faultingWrites.clear();
            SegmentJournal journal = test.journal();

            for (int i = 0; i < 30; i++) {
                test.appendGroup(100, LONG_GROUP);
                test.flushAndAwait();
                journal.dropBefore(journal.oldestEndPosition());
                await(() -> journal.maintenance().spareCount() >= DiskFullSegmentReserve.COUNT, "reserve");
            }

            // A sparse file gets its size from a single byte, whose page has no content to read.
            directory.faultingWrites.removeIf(write -> write.to() - write.from() == 1);
            assertEquals(List.of(), directory.faultingWrites);
            test.appended.removeIf(record -> record.position() < journal.oldestPosition());
            assertEquals(
                    test.appended,
                    TestJournal.recover(disk.copy()).stream()
                            .filter(record -> record.position() >= journal.oldestPosition())
                            .toList());
        }
    }

    private TestJournal open() throws JournalOpenException {
        TestJournal test = TestJournal.open(directory);
        await(() -> test.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "reserve");
        return test;
    }

    /** Returns the end of the record, once it has been written. */
    private static long append(TestJournal test, int length) {
        test.appendGroup(length);
        long position = test.journal().appendPosition();
        test.journal().flush(DurabilityLevel.OS);
        await(() -> test.journal().durablePosition() == position, "durable position");
        return position;
    }

    private record Write(long from, long to) {}

    /** Records the writes of the writer thread, and can hold up fsyncs. */
    private final class ObservedDirectory implements StorageDirectory {
        private final List<Write> writes = new CopyOnWriteArrayList<>();

        /** The writes of any thread that would read a page, if no file were cached when it is opened. */
        private final List<Write> faultingWrites = new CopyOnWriteArrayList<>();

        private volatile CountDownLatch forceGate;
        private volatile boolean isForcing;

        @Override
        public DiskFile open(String name) {
            return new ObservedFile(disk.open(name));
        }

        @Override
        public DiskFile openToRead(String name) throws IOException {
            return disk.openToRead(name);
        }

        @Override
        public List<String> list() {
            return disk.list();
        }

        @Override
        public void rename(String from, String to) throws IOException {
            disk.rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            disk.delete(name);
        }

        @Override
        public void sync() throws IOException {
            disk.sync();
        }

        @Override
        public long usableSpace() {
            return disk.usableSpace();
        }

        @Override
        public String type() {
            return disk.type();
        }
    }

    private final class ObservedFile implements DiskFile {
        private final DiskFile file;
        private final BitSet cachedPages = new BitSet();

        ObservedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public void write(long offset, ByteBuffer source) throws IOException {
            if (Thread.currentThread().getName().equals("epona-journal-writer")) {
                directory.writes.add(new Write(offset, offset + source.remaining()));
            }
            long end = offset + source.remaining();
            if (splitsUncachedPage(offset) || splitsUncachedPage(end)) {
                directory.faultingWrites.add(new Write(offset, end));
            }
            cachedPages.set((int) (offset / PAGE_LENGTH), (int) ((end - 1) / PAGE_LENGTH) + 1);
            file.write(offset, source);
        }

        private boolean splitsUncachedPage(long offset) {
            return offset % PAGE_LENGTH != 0 && !cachedPages.get((int) (offset / PAGE_LENGTH));
        }

        @Override
        public void force() throws IOException {
            CountDownLatch gate = directory.forceGate;
            if (gate != null) {
                directory.isForcing = true;
                await(() -> gate.getCount() == 0, "release of the fsync");
            }
            file.force();
        }

        @Override
        public int read(long offset, ByteBuffer destination) throws IOException {
            return file.read(offset, destination);
        }

        @Override
        public long length() throws IOException {
            return file.length();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
