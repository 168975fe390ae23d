package io.epona.journal;

import static io.epona.journal.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class FullDiskTest {
    private static final int SEGMENT_LENGTH = TestJournal.SEGMENT_LENGTH;

    private final SimulatedDisk disk = new SimulatedDisk();

    private TestJournal openWithRoomFor(int segments) throws Exception {
        disk.limitTo((long) segments * SEGMENT_LENGTH + SEGMENT_LENGTH / 2);
        TestJournal test = TestJournal.open(disk);
        await(
                () -> test.journal().maintenance().spareCount() == Math.min(DiskFullSegmentReserve.COUNT, segments - 1),
                "reserve");
        return test;
    }

    private static void appendSegment(TestJournal test) {
        test.appendGroup(SEGMENT_LENGTH - 10_000);
        test.flushAndAwait();
    }

    @Test
    void shouldKeepAReserveForEssentialWritesOnAFullDisk() throws Exception {
        try (TestJournal test = openWithRoomFor(3)) {
            await(test.journal()::isFull, "full");
            appendSegment(test);
            appendSegment(test);
            appendSegment(test);
            assertTrue(test.journal().isFull());
            assertNull(test.heardFailure);
            assertTrue(test.journal()
                    .describeSpace()
                    .startsWith("directory=simulated usableSpace=" + SEGMENT_LENGTH / 2 + " required="));

            test.journal().dropBefore(2 * SEGMENT_LENGTH);

            await(
                    () -> test.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT,
                    "spares from what was dropped");
            appendSegment(test);
            appendSegment(test);
            assertNull(test.heardFailure);
        }
    }

    @Test
    void shouldHaveRoomAsSoonAsSpaceIsFreed() throws Exception {
        // The clock stands still, so work that waits for a quiet disk never runs.
        SimulatedStore store = new SimulatedStore(TestJournal.config().build(), () -> 0, () -> {});
        SegmentJournal journal = store.open(_ -> {}, new TestJournal());
        settle(store);
        store.setFull(true);
        for (int i = 0; i < 2; i++) {
            journal.claim(1, 0, SEGMENT_LENGTH - 10_000);
            journal.commit(true);
            journal.flush(DurabilityLevel.FSYNC);
            settle(store);
        }
        assertTrue(journal.isFull());

        store.setFull(false);
        settle(store);

        assertFalse(journal.isFull());
        assertTrue(journal.hasRoomFor(SEGMENT_LENGTH / 2));
    }

    private static void settle(SimulatedStore store) {
        boolean hasWork = true;
        while (hasWork) {
            hasWork = store.pollWriter() | store.pollPipeline();
        }
    }

    @Test
    void shouldFailWithAClearMessageWhenTheReserveIsExhausted() throws Exception {
        TestJournal test = openWithRoomFor(3);
        for (int i = 0; i < 3; i++) {
            appendSegment(test);
        }
        test.appendGroup(SEGMENT_LENGTH - 10_000);
        test.journal().flush(DurabilityLevel.FSYNC);
        await(() -> test.heardFailure != null, "failure");

        String message = test.heardFailure.getCause().getMessage();
        assertTrue(
                message.startsWith("cannot prepare a segment: directory=simulated length=65536 usableSpace="), message);
        assertThrows(JournalFailedException.class, test::close);
        assertEquals(test.appended.subList(0, 3), TestJournal.recover(disk));
    }

    private TestJournal exhaustReserve() throws Exception {
        TestJournal test = openWithRoomFor(3);
        test.waitsForSpace = true;
        for (int i = 0; i < 3; i++) {
            appendSegment(test);
        }
        return test;
    }

    @Test
    void shouldWaitForSpaceIfItsOwnerAsksForThat() throws Exception {
        TestJournal test = exhaustReserve();
        try (test) {
            long durable = test.journal().durablePosition();
            test.appendGroup(1_000, SEGMENT_LENGTH - 10_000);
            test.journal().flush(DurabilityLevel.FSYNC);
            await(test.journal()::isWaitingForSpace, "the wait");
            assertEquals(durable, test.journal().durablePosition());
            assertTrue(test.journal().freeLength() < 0);

            disk.limitTo(Long.MAX_VALUE);

            test.flushAndAwait();
        }
        assertEquals(test.appended, TestJournal.recover(disk));
    }

    @Test
    void shouldRemoveADroppedSegmentThatALaterBatchWaitsFor() throws Exception {
        try (TestJournal test = exhaustReserve()) {
            test.appendGroup(100);
            test.journal().dropBefore(SEGMENT_LENGTH);
            test.journal().flush(DurabilityLevel.OS);
            test.appendGroup(SEGMENT_LENGTH - 10_000);

            test.flushAndAwait();

            assertNull(test.heardFailure);
        }
    }

    @Test
    void shouldFailIfItIsClosedWhileItWaitsAndStartAgainWithoutAnySpace() throws Exception {
        TestJournal test = exhaustReserve();
        test.appendGroup(1_000, SEGMENT_LENGTH - 10_000);
        test.journal().flush(DurabilityLevel.FSYNC);
        await(test.journal()::isWaitingForSpace, "the wait");

        assertThrows(JournalFailedException.class, test::close);

        disk.limitTo(0);
        assertEquals(test.appended.subList(0, 3), TestJournal.recover(disk));
        assertEquals(List.of(), setAsideFiles());
    }

    @Test
    void shouldKeepItsReserveWhenACrashTearsAGroupThatHasBegunASegment() throws Exception {
        TestJournal test = openWithRoomFor(3);
        appendSegment(test);
        test.appendGroup(1_000, 20_000, 1_000);
        test.flushAndAwait();
        SimulatedDisk crashed = disk.copy();
        test.close();
        try (DiskFile file = crashed.open(SegmentHeader.fileName(SEGMENT_LENGTH))) {
            long offset = test.appended.get(3).position() - SEGMENT_LENGTH;
            file.write(offset, ByteBuffer.allocate(2_000));
        }
        crashed.limitTo(0);

        try (TestJournal restarted = TestJournal.open(crashed)) {
            assertEquals(test.appended.subList(0, 1), restarted.recovered);
            assertTrue(restarted.journal().freeLength() > 2L * SEGMENT_LENGTH);
        }
    }

    private List<String> setAsideFiles() throws IOException {
        return disk.list().stream().filter(name -> name.endsWith(".set-aside")).toList();
    }

    @Test
    void shouldCountWhatIsNotWrittenYet() throws Exception {
        try (TestJournal test = openWithRoomFor(4)) {
            assertFalse(test.journal().isFull());

            test.appendGroup(SEGMENT_LENGTH - 10_000, SEGMENT_LENGTH - 10_000);

            assertTrue(test.journal().isFull());
        }
    }

    @Test
    void shouldDetectFreedSpace() throws Exception {
        try (TestJournal test = openWithRoomFor(3)) {
            await(test.journal()::isFull, "full");
            disk.limitTo(Long.MAX_VALUE);
            await(() -> !test.journal().isFull(), "room");
        }
    }

    @Test
    void shouldNotReportAFullDiskWhileAnotherSegmentFits() throws Exception {
        disk.limitTo(4L * SEGMENT_LENGTH + SEGMENT_LENGTH / 8);
        try (TestJournal test = TestJournal.open(disk)) {
            await(() -> test.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "reserve");
            assertFalse(test.journal().isFull());
        }
    }

    @Test
    void shouldStartOnAFullDiskAndReuseItsReserve() throws Exception {
        try (TestJournal test = openWithRoomFor(3)) {
            appendSegment(test);
        }
        disk.limitTo(0);
        try (TestJournal test = TestJournal.open(disk)) {
            assertTrue(test.journal().isFull());
            assertTrue(test.journal().maintenance().spareCount() >= 1);
            appendSegment(test);
        }
    }
}
