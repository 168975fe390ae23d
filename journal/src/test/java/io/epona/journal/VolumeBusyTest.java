package io.epona.journal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.timing.JournalThreading;
import io.epona.journal.timing.VolumeLoad;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VolumeBusyTest {
    private static final long MS = 1_000_000;
    private static final int MIB = 1024 * 1024;

    private long nowNs;
    private final VolumeLoad load = new VolumeLoad(() -> nowNs);

    @ParameterizedTest
    @EnumSource(names = {"OS", "FSYNC"})
    void shouldBeBusyUntilAStreamEnds(DurabilityLevel level) throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        // Only fsyncs take time.
        var threading = new JournalThreading(false, () -> nowNs + disk.forceCount() * 10 * MS);
        JournalConfig config = TestJournal.config().segmentLength(MIB).build();
        try (SegmentJournal journal =
                SegmentJournal.open(config, disk, () -> {}, _ -> {}, new TestJournal(), threading)) {
            for (int i = 0; i < 200 && !journal.isVolumeBusy(); i++) {
                journal.claim(1, 0, MIB / 5);
                journal.commit(true);
                journal.flush(level);
                journal.writer().poll();
                journal.requestSync();
                journal.writer().poll();
                journal.maintenance().poll();
            }
            assertTrue(journal.isVolumeBusy());

            nowNs += 1000 * MS;

            assertFalse(journal.isVolumeBusy());
        }
    }

    @Test
    void shouldNotZeroFillDuringTheSlowFsyncOfAStream() throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        var threading = new JournalThreading(false, () -> nowNs);
        JournalConfig config = TestJournal.config().segmentLength(MIB).build();
        try (SegmentJournal journal =
                SegmentJournal.open(config, disk, () -> {}, _ -> {}, new TestJournal(), threading)) {
            SegmentFileMaintenanceThread maintenance = journal.maintenance();
            maintenance.onBatch(8 * MIB, nowNs);
            maintenance.load().addRunningSyncs(1);

            nowNs += 300 * MS;
            maintenance.poll();
            assertFalse(disk.list().contains(DiskFullSegmentReserve.PREPARED_FILE));

            nowNs += 700 * MS;
            maintenance.poll();
            assertTrue(disk.list().contains(DiskFullSegmentReserve.PREPARED_FILE));
        }
    }

    @Test
    void shouldNotBeBusyWithSmallCommitsBesideCopies() {
        commit(1024, 2 * MIB, 20, 0);

        assertFalse(load.isBusy());
    }

    @Test
    void shouldBeBusyWithAStreamBesideCopies() {
        commit(MIB / 2, 2 * MIB, 20, 0);

        assertTrue(load.isBusy());
    }

    @Test
    void shouldNotBeBusyWithAStreamOnAFastVolume() {
        commit(MIB, 0, 1, 9);

        assertFalse(load.isBusy());
    }

    private void commit(int length, int copiedLength, int syncMs, int idleMs) {
        for (int i = 0; i < 200; i++) {
            load.discount(copiedLength);
            load.addRunningSyncs(1);
            nowNs += syncMs * MS;
            load.addRunningSyncs(-1);
            load.onWritten(length + copiedLength);
            nowNs += idleMs * MS;
        }
    }
}
