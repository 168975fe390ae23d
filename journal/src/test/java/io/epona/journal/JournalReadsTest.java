package io.epona.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.read.DiskRead;
import io.epona.journal.segment.SegmentHeader;
import io.epona.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The real reader threads and cache, with the test's thread as the journal's owner. */
class JournalReadsTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final AtomicInteger ownerReadCount = new AtomicInteger();
    private final AtomicInteger failuresLeft = new AtomicInteger();
    private TestJournal test;
    private JournalReads reads;

    @BeforeEach
    void open() throws JournalOpenException {
        test = TestJournal.open(disk);
        reads = test.journal().reads();
        reads.attach((_, task) -> tasks.add(task));
        Thread owner = Thread.currentThread();
        disk.beforeEachRead(() -> {
            if (Thread.currentThread() == owner) {
                ownerReadCount.incrementAndGet();
            } else if (failuresLeft.getAndDecrement() > 0) {
                throw new IOException("Input/output error");
            }
        });
    }

    @AfterEach
    void close() {
        test.close();
    }

    @Test
    void shouldServeMoreReadersThanTheCacheHoldsWhileTheLogGrows() throws InterruptedException {
        Random random = new Random(Seeds.any());
        List<Queue<ExpectedRecord>> readers = new ArrayList<>();
        for (int round = 0; round < 40; round++) {
            append(5, random.nextInt(1 << random.nextInt(4, 16)));
            Queue<ExpectedRecord> wanted = new ArrayDeque<>();
            test.appended.stream().filter(_ -> random.nextInt(3) == 0).forEach(wanted::add);
            readers.add(wanted);
            readAll(wanted);
            for (int left = tasks.size(); left > 0; left--) {
                tasks.remove().run();
            }
        }

        runUntil(() -> readers.stream().allMatch(Queue::isEmpty));

        assertEquals(0, ownerReadCount.get());
    }

    @Test
    void shouldNotLetReadersEvictThePartsOfEachOthersRecordsForEver() {
        append(400, 10_000);
        attach(DiskRead::run);
        List<ExpectedRecord> found = new ArrayList<>();
        for (int i = 0; i < 400; i += 2) {
            // Half of the readers learn the size of their record only from its header.
            readOne(test.appended.get(i), i % 4 == 0 ? 0 : 10_100, found);
        }
        for (int i = 1; i < 400; i += 2) {
            readOne(test.appended.get(i), 0, found);
            tasks.remove().run();
        }

        runTasks();

        assertEquals(400, found.size());
    }

    @Test
    void shouldServeOtherReadersWhileOneReadHangs() {
        append(100, 10_000);
        List<DiskRead> hanging = new ArrayList<>();
        attach(read -> {
            if (hanging.isEmpty()) {
                hanging.add(read);
            } else {
                read.run();
            }
        });
        List<ExpectedRecord> found = new ArrayList<>();
        readOne(test.appended.getFirst(), 10_100, found);
        runTasks();

        Queue<ExpectedRecord> wanted = new ArrayDeque<>(test.appended.subList(10, 100));
        readAll(wanted);
        runTasks();
        assertEquals(0, wanted.size());

        hanging.getFirst().run();
        runTasks();
        assertEquals(1, found.size());
    }

    @Test
    void shouldReadOnlyThePagesOfScatteredRecords() throws InterruptedException {
        append(200, 1_000);
        Queue<ExpectedRecord> wanted = new ArrayDeque<>();
        for (int i = 0; i < 200; i += 50) {
            wanted.add(test.appended.get(i));
        }

        readAll(wanted);
        runUntil(wanted::isEmpty);

        assertTrue(reads.statistics().readBytes() <= 4 * 2 * 4096, reads.statistics()::toString);
    }

    @Test
    void shouldMergeNeighbours() throws InterruptedException {
        append(25, 1_000);
        Queue<ExpectedRecord> wanted = new ArrayDeque<>(test.appended.subList(0, 25));
        long before = disk.readCount();

        readAll(wanted);
        runUntil(wanted::isEmpty);

        assertEquals(1, disk.readCount() - before);
        assertEquals(1, reads.statistics().missCount());
    }

    @Test
    void shouldScanWithoutReadingOnTheOwnersThread() throws InterruptedException {
        append(300, 3_000);

        assertEquals(test.appended, scan(test.journal().cursor(0, test.journal().appendPosition())));
        assertEquals(0, ownerReadCount.get());
    }

    @Test
    void shouldPreloadARecordThatExceedsTheCache() throws InterruptedException {
        append(1, 600_000);

        assertEquals(test.appended.getFirst(), fetchFirst());
        assertTrue(reads.statistics().readBytes() > 600_000);
    }

    @Test
    void shouldRepeatAFailedRead() throws InterruptedException {
        append(1, 1_000);
        failuresLeft.set(2);

        assertEquals(test.appended.getFirst(), fetchFirst());
        assertEquals(0, ownerReadCount.get());
    }

    @Test
    void shouldReportALastingFailureAndThenTryAgain() throws InterruptedException {
        append(1, 1_000);
        failuresLeft.set(3);

        assertFalse(assertThrows(JournalFailedException.class, this::fetchFirst).isDamage());
        assertEquals(test.appended.getFirst(), fetchFirst());
        assertEquals(0, ownerReadCount.get());
    }

    @Test
    void shouldNotPassAnOldFailureThatNobodyHasTakenToALaterReader() throws InterruptedException {
        append(1, 1_000);
        long position = test.appended.getFirst().position();
        failuresLeft.set(3);
        runUntil(() -> reads.fetch(position, 0));

        Await.await(() -> !reads.fetch(position, 0), "another read");

        assertEquals(test.appended.getFirst(), fetchFirst());
        assertEquals(0, ownerReadCount.get());
    }

    @Test
    void shouldVerifyTheFileInsteadOfTheCache() throws InterruptedException, IOException {
        append(1, 1_000);
        long position = fetchFirst().position();
        disk.open(SegmentHeader.fileName(0)).write(position + 100, ByteBuffer.allocate(1));

        JournalCursor cursor = test.journal().fileCursor(position, position + 1);

        assertTrue(
                assertThrows(JournalFailedException.class, () -> scan(cursor)).isDamage());
    }

    @Test
    void shouldResumeAReaderWhoseSegmentIsRecycled() throws InterruptedException {
        append(10, 10_000);
        AtomicBoolean isResumed = new AtomicBoolean();
        assertFalse(reads.fetch(test.appended.getFirst().position(), 10_000));
        reads.park(() -> isResumed.set(true));

        test.journal().dropBefore(test.journal().oldestEndPosition());
        append(30, 10_000);
        runUntil(isResumed::get);

        long oldest = test.journal().oldestPosition();
        test.appended.removeIf(each -> each.position() < oldest);
        assertEquals(
                test.appended, scan(test.journal().cursor(oldest, test.journal().appendPosition())));
    }

    /** Appends records, and then others that push them out of the tail's buffers. */
    private void append(int count, int length) {
        for (int i = 0; i < count; i++) {
            test.appendGroup(length);
        }
        for (int i = 0; i < 3; i++) {
            test.appendGroup(4_000);
            test.flushAndAwait();
        }
    }

    /** Replaces the reader threads, so that the order of all reads is fixed. */
    private void attach(Consumer<DiskRead> reader) {
        disk.beforeEachRead(() -> {});
        ((SegmentReads) reads).setExecutors(_ -> (read, _) -> {
            if (read.claim()) {
                tasks.add(() -> reader.accept(read));
            }
        });
        reads.attach((_, task) -> tasks.add(task));
    }

    private void runTasks() {
        for (int left = 20_000; left > 0 && !tasks.isEmpty(); left--) {
            tasks.remove().run();
        }
    }

    /** Like a queue, the reader continues only in the task after the one that has resumed it. */
    private void readOne(ExpectedRecord wanted, int expectedLength, List<ExpectedRecord> found) {
        if (reads.fetch(wanted.position(), expectedLength)) {
            long readCount = disk.readCount();
            assertEquals(wanted, test.read(wanted.position()));
            assertEquals(readCount, disk.readCount());
            found.add(wanted);
        } else {
            reads.park(() -> tasks.add(() -> readOne(wanted, expectedLength, found)));
        }
    }

    private void readAll(Queue<ExpectedRecord> wanted) {
        for (; !wanted.isEmpty(); wanted.remove()) {
            if (!reads.fetch(wanted.element().position(), 1_100)) {
                wanted.forEach(each -> reads.readAhead(each.position(), 1_100));
                reads.park(() -> readAll(wanted));
                return;
            }
            assertEquals(wanted.element(), test.read(wanted.element().position()));
        }
    }

    private ExpectedRecord fetchFirst() throws InterruptedException {
        long position = test.appended.getFirst().position();
        runUntil(() -> reads.fetch(position, 0));
        return test.read(position);
    }

    private List<ExpectedRecord> scan(JournalCursor cursor) throws InterruptedException {
        List<ExpectedRecord> found = new ArrayList<>();
        JournalRecordView view = new JournalRecordView();
        for (runUntil(cursor::fetch); cursor.next(view); runUntil(cursor::fetch)) {
            found.add(ExpectedRecord.of(view));
        }
        return found;
    }

    private void runUntil(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Runnable task = tasks.poll(30, TimeUnit.SECONDS);
            assertNotNull(task, "no read ends");
            task.run();
        }
    }
}
