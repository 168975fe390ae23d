package io.epona.journal.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.SimulatedDisk;
import io.epona.journal.TestJournal;
import io.epona.journal.disk.BackgroundIoLimiter;
import io.epona.journal.disk.WriteFailureClassifier;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.timing.JournalThreading;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When files of zeros are written, and when not. */
class DiskFullSegmentReserveTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final SpareSegmentPool pool = new SpareSegmentPool(List.of(), 0);
    private final DiskFullSegmentReserve reserve = new DiskFullSegmentReserve(
            disk,
            new BackgroundIoLimiter(() -> false),
            TestJournal.SEGMENT_LENGTH,
            pool,
            new JournalCapacity(disk, TestJournal.SEGMENT_LENGTH),
            new WriteFailureClassifier(disk, System::nanoTime),
            () -> 0,
            false,
            new BackgroundJobs(System::nanoTime),
            new JournalThreading(false, () -> 0));

    private void fill() {
        while (reserve.step(false) == 0) {}
        assertEquals(DiskFullSegmentReserve.COUNT, pool.count());
    }

    @Test
    void shouldNotPreallocateIfADroppedSegmentCanBeRecycled() {
        fill();
        pool.take(0);

        assertTrue(reserve.step(false) > 0);
        assertFalse(disk.list().contains(DiskFullSegmentReserve.PREPARED_FILE));

        pool.add(new SpareSegmentPool.Spare(pool.nextName(), 0));
        assertEquals(DiskFullSegmentReserve.NOTHING_TO_DO, reserve.step(false));
    }

    @Test
    void shouldPreallocateAtOnceIfNoSpareIsLeft() {
        fill();
        pool.take(0);
        reserve.step(false);
        pool.take(0);

        assertEquals(0, reserve.step(false));
    }

    @Test
    void shouldMakeExtraSparesOnABusyDiskAndDeleteThemAfterwards() {
        reserve.setExtraSpares(true);
        reserve.step(true);
        assertFalse(reserve.hasExtraSpares());

        while (reserve.step(true) == 0) {}
        assertTrue(reserve.hasExtraSpares());
        assertEquals(8, disk.list().size());

        reserve.setExtraSpares(false);
        fill();
        assertEquals(DiskFullSegmentReserve.COUNT, disk.list().size());
    }

    @Test
    void shouldLeaveTheSpaceOfASpareToAWriterThatWasRefused() {
        reserve.setExtraSpares(true);
        while (reserve.step(true) == 0) {}

        reserve.onWriteRefused();

        assertEquals(DiskFullSegmentReserve.RETRY_NS, reserve.step(false));
        assertEquals(7, disk.list().size());
        assertTrue(reserve.isSpaceLow());
    }

    @Test
    void shouldStopFillingASpareThatRecyclingHasMadeUnnecessary() {
        int length = 4 * BackgroundIoLimiter.MAX_REQUEST_LENGTH;
        DiskFullSegmentReserve large = new DiskFullSegmentReserve(
                disk,
                new BackgroundIoLimiter(() -> false),
                length,
                pool,
                new JournalCapacity(disk, length),
                new WriteFailureClassifier(disk, System::nanoTime),
                () -> 0,
                false,
                new BackgroundJobs(System::nanoTime),
                JournalThreading.THREADED);
        large.step(false);
        assertTrue(disk.list().contains(DiskFullSegmentReserve.PREPARED_FILE));

        pool.add(new SpareSegmentPool.Spare(pool.nextName(), 0));
        pool.add(new SpareSegmentPool.Spare(pool.nextName(), length));

        assertEquals(DiskFullSegmentReserve.NOTHING_TO_DO, large.step(false));
        assertFalse(disk.list().contains(DiskFullSegmentReserve.PREPARED_FILE));
    }
}
