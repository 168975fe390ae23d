package io.epona.cluster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class RaftSnapshotPolicyTest {
    private final RaftSnapshotPolicy snapshotPolicy = new RaftSnapshotPolicy(1_000, 100, List.of(250L, 500L));

    @Test
    void shouldRequestASnapshotForEachQuarterOfTheLog() {
        assertFalse(snapshotPolicy.takeDue(749));
        assertTrue(snapshotPolicy.takeDue(750));
        assertFalse(snapshotPolicy.takeDue(760));
        assertTrue(snapshotPolicy.takeDue(1_000));
    }

    @Test
    void shouldPurgeUpToSnapshotsOfEarlierRuns() {
        assertEquals(-1, snapshotPolicy.unneededBefore(899, 899, false));
        assertEquals(250, snapshotPolicy.unneededBefore(900, 900, false));
        assertEquals(500, snapshotPolicy.unneededBefore(1_150, 1_150, false));
    }

    @Test
    void shouldKeepWhatTheJournalHasNotSynced() {
        assertEquals(250, snapshotPolicy.unneededBefore(9_000, 499, false));
    }

    @Test
    void shouldRetainABoundedExtraAmountForALaggingMember() {
        assertEquals(-1, snapshotPolicy.unneededBefore(4_249, 4_249, true));
        assertEquals(250, snapshotPolicy.unneededBefore(4_250, 4_250, true));
    }
}
