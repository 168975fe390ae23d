package io.epona.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Groups that {@linkplain RecoveredRecordHandler#joinsNextGroup join the next one} are recovered with it, or not at
 * all.
 */
class JoinedGroupsTest {
    /** {@link TestJournal} numbers the types from 1. */
    private static final int JOINED = 5;

    private final SimulatedDisk disk = new SimulatedDisk();

    @ParameterizedTest(name = "count={0} length={1}")
    @CsvSource({"4,10", "5,10", "6,10", "10,10", "4,30000", "9,30000", "10,30000"})
    void shouldTruncateTheLogAfterTheLastGroupThatJoinsNoOther(int count, int length) throws Exception {
        List<ExpectedRecord> expected;
        try (TestJournal test = TestJournal.open(disk)) {
            for (int i = 0; i < count; i++) {
                test.appendGroup(length);
            }
            expected = test.all().subList(0, count - count % JOINED);
        }

        assertEquals(expected, recoverJoined());

        try (TestJournal test = TestJournal.open(disk)) {
            assertEquals(expected, test.all());
            test.appendGroup(length);
            expected = test.all();
        }
        assertEquals(expected, TestJournal.recover(disk));
    }

    private List<ExpectedRecord> recoverJoined() throws Exception {
        List<ExpectedRecord> found = new ArrayList<>();
        JournalRecoveryHandler handler = new JournalRecoveryHandler() {
            @Override
            public void onRecord(JournalRecordView view) {
                found.add(ExpectedRecord.of(view));
            }

            @Override
            public boolean joinsNextGroup(int type) {
                return type % JOINED != 0;
            }
        };
        new JournalRecovery(disk, TestJournal.config().build(), handler)
                .run()
                .file()
                .close();
        return found;
    }
}
