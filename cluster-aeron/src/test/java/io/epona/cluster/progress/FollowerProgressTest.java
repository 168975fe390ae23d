package io.epona.cluster.progress;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FollowerProgressTest {
    private static final long TERM = 4;

    private final FollowerProgress follower = new FollowerProgress();

    @Test
    void shouldAgeWhileAnIdleFollowerIsSilent() {
        follower.onAck(TERM, 100, 10);

        assertEquals(10, follower.update(TERM, 100, 11));
        assertEquals(10, follower.update(TERM, 100, 900));
    }

    @Test
    void shouldAgeWhileAFollowerRepeatsAnOldPosition() {
        follower.onAck(TERM, 100, 10);
        follower.update(TERM, 100, 11);

        for (long nowNs = 20; nowNs < 100; nowNs += 10) {
            follower.onAck(TERM, 100, nowNs);
            assertEquals(11, follower.update(TERM, 101, nowNs));
        }
    }

    @Test
    void shouldAdvanceWithABusyFollowerThatNeverReachesTheEnd() {
        follower.update(TERM, 100, 10);

        for (long step = 1; step < 10; step++) {
            follower.onAck(TERM, 100 * step, 10 * step + 5);
            assertEquals(10 * step, follower.update(TERM, 100 * step + 100, 10 * step + 10));
        }
    }

    @Test
    void shouldNotCountWhatWasAcknowledgedInAnEarlierTerm() {
        follower.onAck(TERM, 100, 10);
        follower.update(TERM, 100, 11);

        assertEquals(PeerProgress.unconfirmed(12), follower.update(TERM + 1, 100, 12));
    }
}
