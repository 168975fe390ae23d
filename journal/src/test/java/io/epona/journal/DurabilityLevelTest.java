package io.epona.journal;

import static io.epona.journal.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.segment.DiskFullSegmentReserve;
import org.junit.jupiter.api.Test;

/** What is fsynced when flushes request different durability levels. */
class DurabilityLevelTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    private TestJournal open() throws Exception {
        TestJournal test = TestJournal.open(disk);
        await(() -> test.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "reserve");
        return test;
    }

    private static void flush(TestJournal test, DurabilityLevel level) {
        long position = test.journal().appendPosition();
        test.journal().flush(level);
        await(() -> test.journal().durablePosition() == position, "durable position");
    }

    /**
     * Returns whether the owner's thread has written the records. The journal leaves them to its writer if that thread
     * is still finishing a batch, or if recent writes were slow.
     */
    private static boolean flushInline(TestJournal test, DurabilityLevel level) {
        long position = test.journal().appendPosition();
        boolean isInline = test.journal().flushInline(level);
        await(() -> test.journal().durablePosition() == position, "durable position");
        return isInline;
    }

    @Test
    void shouldNotSyncUnlessRequired() throws Exception {
        try (TestJournal test = open()) {
            long synced = test.journal().syncedPosition();
            disk.failNextForce(new java.io.IOException("nobody should force"));
            test.appendGroup(100);
            flush(test, DurabilityLevel.OS);
            await(
                    () -> {
                        test.appendGroup(1);
                        return flushInline(test, DurabilityLevel.OS);
                    },
                    "a write on the owner's thread");

            assertEquals(synced, test.journal().syncedPosition());
            assertNull(test.heardFailure);
            disk.forgetFailures();
        }
    }

    @Test
    void shouldSyncAllEarlierRecords() throws Exception {
        try (TestJournal test = open()) {
            test.appendGroup(100);
            flush(test, DurabilityLevel.OS);
            test.appendGroup(100);
            flush(test, DurabilityLevel.FSYNC);

            assertEquals(test.journal().appendPosition(), test.journal().syncedPosition());
            assertEquals(test.appended, TestJournal.recover(powerLoss()));
        }
    }

    @Test
    void shouldSyncLaterWhatWasFlushedAtALowerLevel() throws Exception {
        try (TestJournal test = open()) {
            test.appendGroup(100);
            flush(test, DurabilityLevel.OS);
            test.journal().flush(DurabilityLevel.FSYNC);
            long end = test.journal().appendPosition();
            await(() -> test.journal().syncedPosition() == end, "synced position");

            await(
                    () -> {
                        test.appendGroup(1);
                        flush(test, DurabilityLevel.OS);
                        return flushInline(test, DurabilityLevel.FSYNC);
                    },
                    "an fsync on the owner's thread");
            assertEquals(test.journal().appendPosition(), test.journal().syncedPosition());
            assertEquals(test.appended, TestJournal.recover(powerLoss()));
        }
    }

    @Test
    void shouldSyncFinishedSegmentsInTheBackgroundAndAllOnRequest() throws Exception {
        try (TestJournal test = open()) {
            for (int i = 0; i < 20; i++) {
                test.appendGroup(30_000);
                flush(test, DurabilityLevel.OS);
            }
            long third = test.appended.get(6).position();
            await(() -> test.journal().syncedPosition() > third, "background");

            test.appendGroup(30_000, 30_000, 30_000, 30_000, 30_000);
            flush(test, DurabilityLevel.FSYNC);

            assertEquals(test.journal().appendPosition(), test.journal().syncedPosition());
            assertEquals(test.appended, TestJournal.recover(powerLoss()));
        }
    }

    @Test
    void shouldSyncEverythingWhenClosed() throws Exception {
        TestJournal test = open();
        for (int i = 0; i < 5; i++) {
            test.appendGroup(30_000);
            flush(test, DurabilityLevel.OS);
        }

        test.close();

        assertEquals(test.appended, TestJournal.recover(powerLoss()));
    }

    private SimulatedDisk powerLoss() {
        return disk.afterCrash(new SimulatedDisk.Crash(new java.util.Random(1), 0, 512));
    }

    @Test
    void shouldProbeTheDiskAndReportRisks() {
        assertTrue(new FsyncLatencyProbe(disk).run(DurabilityLevel.FSYNC) > 0);
        assertTrue(disk.list().isEmpty());
        assertNull(FsyncLatencyProbe.warning(DurabilityLevel.FSYNC, 15_000, "ext4"));
        assertEquals("syncs do not reach a disk", FsyncLatencyProbe.warning(DurabilityLevel.FSYNC, 14_999, "ext4"));
        assertEquals("syncs do not reach a disk", FsyncLatencyProbe.warning(DurabilityLevel.FSYNC, 90_000, "tmpfs"));
        assertEquals(
                "a power loss may lose confirmed messages",
                FsyncLatencyProbe.warning(DurabilityLevel.OS, 90_000, "ext4"));
    }

    @Test
    void shouldOpenEvenIfTheDiskProbeFails() throws Exception {
        open().close();
        disk.failNextWrite(new java.io.IOException("No space left on device"));
        assertEquals(0, new FsyncLatencyProbe(disk).run(DurabilityLevel.FSYNC));
    }
}
