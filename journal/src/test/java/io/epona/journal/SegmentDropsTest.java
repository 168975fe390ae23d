package io.epona.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.disk.BackgroundIoLimiter;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.JournalSegmentRecycler;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SpareSegmentPool;
import io.epona.journal.timing.JournalThreading;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is done with the files of segments that have gone out of the log. */
class SegmentDropsTest {
    private static final int SEGMENT_LENGTH = TestJournal.SEGMENT_LENGTH;
    private static final long END = Long.MAX_VALUE;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final SpareSegmentPool pool = new SpareSegmentPool(List.of(), 0);
    private final JournalSegmentRecycler recycler = new JournalSegmentRecycler(
            disk,
            new BackgroundIoLimiter(() -> false),
            SEGMENT_LENGTH,
            1,
            pool,
            0,
            _ -> {},
            new BackgroundJobs(System::nanoTime),
            JournalThreading.THREADED);

    @BeforeEach
    void drop() throws IOException {
        for (int i = 0; i < 3; i++) {
            drop(i, System.nanoTime());
        }
    }

    private void drop(int index, long atNs) throws IOException {
        long base = (long) index * SEGMENT_LENGTH;
        disk.open(SegmentHeader.fileName(base)).close();
        recycler.add(
                new JournalSegmentRecycler.DroppedSegment(base, SEGMENT_LENGTH, base + SEGMENT_LENGTH, base, atNs));
    }

    private long segmentCount() {
        return disk.list().stream()
                .filter(name -> !SpareSegmentPool.isFileName(name))
                .count();
    }

    @Test
    void shouldKeepSegmentsThatMaySoonBeRecycled() {
        assertTrue(recycler.step(END, false) <= TimeUnit.SECONDS.toNanos(1));

        assertEquals(1, pool.recycledCount());
        assertEquals(2, segmentCount());
        recycler.refill(END);
        assertEquals(2, segmentCount(), "there is a spare");
        assertTrue(pool.take(0).isRecycled());
        recycler.refill(END);
        assertEquals(1, segmentCount());
        assertEquals(1, pool.recycledCount());
    }

    @Test
    void shouldRefillTheReserveAndDeleteTheRestAtOnceWhenUrgent() {
        recycler.step(END, true);

        assertEquals(0, segmentCount());
        assertEquals(DiskFullSegmentReserve.COUNT, pool.recycledCount());
        assertFalse(recycler.isWaiting());
    }

    @ParameterizedTest
    @ValueSource(ints = {8, DiskFile.PAGE_LENGTH, DiskFile.PAGE_LENGTH + 8})
    void shouldAllocateAllOfARestoredSegmentThatEndsWithItsRecords(int unusedLength) throws IOException {
        recycler.step(END, true);
        pool.take(0);
        pool.take(0);
        long base = 3L * SEGMENT_LENGTH;
        int recordsLength = SEGMENT_LENGTH - unusedLength;
        disk.put(SegmentHeader.fileName(base), new byte[recordsLength]);
        recycler.add(new JournalSegmentRecycler.DroppedSegment(base, SEGMENT_LENGTH, base + recordsLength, base, 0));

        recycler.step(END, true);

        assertEquals(SEGMENT_LENGTH, disk.forcedLength(pool.take(0).name()));
    }

    @Test
    void shouldDeleteSegmentsNotRecycledInTime() throws IOException {
        JournalSegmentRecycler late = new JournalSegmentRecycler(
                disk,
                new BackgroundIoLimiter(() -> false),
                SEGMENT_LENGTH,
                0,
                pool,
                0,
                _ -> {},
                new BackgroundJobs(System::nanoTime),
                JournalThreading.THREADED);
        late.add(new JournalSegmentRecycler.DroppedSegment(
                0, SEGMENT_LENGTH, SEGMENT_LENGTH, 0, System.nanoTime() - TimeUnit.SECONDS.toNanos(2)));

        assertEquals(DiskFullSegmentReserve.NOTHING_TO_DO, late.step(END, false));

        assertEquals(2, segmentCount());
    }

    @Test
    void shouldKeepPinnedSegmentsUntilTheyAreReleased() {
        BooleanSupplier release = recycler.pin();

        assertEquals(DiskFullSegmentReserve.RETRY_NS, recycler.step(END, false));
        recycler.refill(END);

        assertEquals(3, segmentCount());
        assertTrue(release.getAsBoolean());
        recycler.step(END, false);
        assertEquals(2, segmentCount());
    }

    @Test
    void shouldBreakAPinWhenTheDiskIsFull() {
        BooleanSupplier release = recycler.pin();

        recycler.step(END, true);

        assertEquals(0, segmentCount());
        assertFalse(release.getAsBoolean());
    }

    @Test
    void shouldLimitPendingDropsWithOneDeletionInEachStep() throws IOException {
        for (int i = 3; i < 20; i++) {
            drop(i, System.nanoTime());
        }

        // The first step also recycles a segment.
        for (int left = 18; left >= 3; left--) {
            assertEquals(0, recycler.step(END, false));
            assertEquals(left, segmentCount());
        }
        recycler.step(END, false);

        assertEquals(3, segmentCount());
    }

    @Test
    void shouldNotOverwriteSegmentsStillInUse() {
        recycler.refill(-1);

        assertEquals(3, segmentCount());
        assertEquals(0, pool.count());
    }
}
