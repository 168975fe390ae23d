package io.epona.cluster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.log.RaftLogRoom.Pressure;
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
    void shouldPurgeUpToSnapshotsOfEarlierIncarnations() {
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

    @Test
    void shouldRequestASnapshotForEachFileIfAMemberIsShortOfSpace() {
        snapshotPolicy.limit(new RaftLogRoom(0, Long.MAX_VALUE, 0, 0, Pressure.NONE));

        assertFalse(snapshotPolicy.takeDue(599));
        assertTrue(snapshotPolicy.takeDue(600));
        assertEquals(-1, snapshotPolicy.unneededBefore(600, 600, false));
    }

    @Test
    void shouldPurgeWhatTheDiskHasNoRoomForOnceItIsSynced() {
        snapshotPolicy.limit(new RaftLogRoom(300, 300, 551, 0, Pressure.SHORT));

        assertEquals(250, snapshotPolicy.unneededBefore(550, 550, true));
        assertEquals(500, snapshotPolicy.wantedForSpace(551));
        assertEquals(250, snapshotPolicy.unneededBefore(551, 499, true));
        assertEquals(500, snapshotPolicy.unneededBefore(551, 500, true));
    }

    @Test
    void shouldKeepALittleForASlowMemberOnAFullDisk() {
        snapshotPolicy.limit(new RaftLogRoom(0, 0, 300, 200, Pressure.SHORT));

        assertEquals(250, snapshotPolicy.unneededBefore(600, 600, false));
        assertEquals(500, snapshotPolicy.unneededBefore(601, 601, false));
    }
}
