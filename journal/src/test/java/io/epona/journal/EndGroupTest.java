package io.epona.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group may be ended after its last record was committed. */
class EndGroupTest {
    @TempDir
    private Path directory;

    @Test
    void shouldRecoverAGroupThatSpansSegmentsAndFlushes() throws Exception {
        List<ExpectedRecord> written;
        try (TestJournal test = open()) {
            long first = test.journal().appendPosition();
            for (int i = 0; i < 5; i++) {
                test.append(new byte[TestJournal.SEGMENT_LENGTH / 2], false);
                test.journal().flush(DurabilityLevel.FSYNC);
            }
            assertTrue(test.journal().durablePosition() <= first);

            test.journal().endGroup();

            test.flushAndAwait();
            written = test.all();
        }

        try (TestJournal test = open()) {
            assertEquals(written, test.all());
        }
    }

    @Test
    void shouldNotEndAGroupThatHasNoRecord() throws Exception {
        try (TestJournal test = open()) {
            assertThrows(IllegalStateException.class, test.journal()::endGroup);
            test.appendGroup(10);
            assertThrows(IllegalStateException.class, test.journal()::endGroup);
        }
    }

    @Test
    void shouldDropAnOpenGroupWithAClaimedRecordOnClose() throws Exception {
        List<ExpectedRecord> complete;
        try (TestJournal test = open()) {
            test.appendGroup(10);
            complete = test.all();
            test.append(new byte[10], false);
            test.journal().claim(1, 0, 10);

            assertThrows(IllegalStateException.class, test.journal()::endGroup);
        }

        try (TestJournal test = open()) {
            assertEquals(complete, test.all());
        }
    }

    private TestJournal open() throws JournalOpenException {
        return TestJournal.open(JournalConfig.builder(directory)
                .segmentLength(TestJournal.SEGMENT_LENGTH)
                .build());
    }
}
