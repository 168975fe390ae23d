package io.epona.journal;

import static io.epona.journal.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SpareSegmentPool;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A record that is larger than a segment, and segments written with a different segment size. */
class LongRecordTest {
    private static final int SEGMENT_LENGTH = TestJournal.SEGMENT_LENGTH;

    /** The largest body that fits in a default-size segment together with the journal's closing batch. */
    private static final int ROOM = SEGMENT_LENGTH
            - SegmentHeader.LENGTH
            - JournalRecordFormat.BATCH_LENGTH
            - JournalRecordFormat.HEADER_LENGTH;

    private final SimulatedDisk disk = new SimulatedDisk();

    private static JournalConfig withSegmentsOf(int length) {
        return TestJournal.config().segmentLength(length).build();
    }

    private static List<Integer> segmentLengths(SimulatedDisk disk) throws Exception {
        List<Integer> lengths = new ArrayList<>();
        ReadOnlyJournalInspector.open(disk).segments().forEach(segment -> lengths.add(segment.length()));
        return lengths;
    }

    @ParameterizedTest
    @ValueSource(ints = {ROOM - 8, ROOM, ROOM + 1, ROOM + 4096, 200_000, 3_000_000})
    void shouldKeepARecordOfAnyLengthBetweenShortOnes(int length) throws Exception {
        List<ExpectedRecord> expected;
        try (TestJournal journal = TestJournal.open(disk)) {
            journal.appendGroup(10);
            journal.appendGroup(length);
            journal.appendGroup(20, length, 30);
            journal.flushAndAwait();
            journal.appendGroup(40);
            journal.flushAndAwait();
            journal.assertReadsAll();
            expected = journal.all();
        }

        try (TestJournal journal = TestJournal.open(disk)) {
            assertEquals(expected, journal.recovered);
            journal.assertReadsAll();
            journal.appendGroup(length);
            journal.appendGroup(50);
            expected = journal.all();
        }
        assertEquals(expected, TestJournal.recover(disk));
        assertTrue(
                ReadOnlyJournalInspector.open(disk).read(new NoDamageListener()).isClosed());
    }

    @Test
    void shouldGiveOnlyTheLongRecordALongerSegment() throws Exception {
        try (TestJournal journal = TestJournal.open(disk)) {
            journal.appendGroup(10);
            journal.appendGroup(ROOM + 1);
            journal.appendGroup(ROOM);
            journal.flushAndAwait();
        }

        assertEquals(
                List.of(SEGMENT_LENGTH, SEGMENT_LENGTH + JournalConfig.SEGMENT_UNIT, SEGMENT_LENGTH),
                segmentLengths(disk));
    }

    @Test
    void shouldDropAnOversizedSegmentWithoutRecyclingIt() throws Exception {
        try (TestJournal journal = TestJournal.open(disk)) {
            journal.appendGroup(300_000);
            journal.appendGroup(ROOM);
            journal.appendGroup(ROOM);
            journal.flushAndAwait();
            journal.journal().dropBefore(Long.MAX_VALUE);
            await(() -> journal.journal().maintenance().recycledSpareCount() > 0, "a spare of the usual length");
        }

        assertTrue(disk.list().stream()
                .filter(SpareSegmentPool::isFileName)
                .allMatch(name -> disk.content(name).length == SEGMENT_LENGTH));
        assertEquals(1, TestJournal.recover(disk).size());
    }

    @Test
    void shouldSurviveChangesOfTheSegmentSize() throws Exception {
        List<ExpectedRecord> expected = List.of();
        for (int length : new int[] {1024 * 1024, SEGMENT_LENGTH, 512 * 1024, SEGMENT_LENGTH}) {
            try (TestJournal journal = TestJournal.open(disk, withSegmentsOf(length))) {
                assertEquals(expected, journal.recovered);
                // Like compaction: rewrite an older record, whatever the current segment size is.
                for (ExpectedRecord entry : journal.recovered) {
                    journal.append(entry.body().array(), true);
                }
                journal.appendGroup(400_000);
                journal.appendGroup(ROOM, 3);
                journal.flushAndAwait();
                journal.assertReadsAll();
                expected = journal.all();
            }
        }
        assertEquals(expected, TestJournal.recover(disk));
    }

    @Test
    void shouldReportWhetherALargeRecordFits() throws Exception {
        try (TestJournal journal = TestJournal.open(disk)) {
            await(() -> journal.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "reserve");
            disk.limitTo(disk.usedSpace() + 5L * SEGMENT_LENGTH);
            assertTrue(journal.journal().hasRoomFor(ROOM));
            // The pipeline counts a new spare before it measures the capacity again.
            await(() -> journal.journal().hasRoomFor(4 * SEGMENT_LENGTH), "room for four segments");
            assertFalse(journal.journal().hasRoomFor(5 * SEGMENT_LENGTH));

            journal.appendGroup(2 * SEGMENT_LENGTH);
            assertFalse(journal.journal().hasRoomFor(2 * SEGMENT_LENGTH));
            journal.flushAndAwait();
        }
    }
}
