package io.epona.cluster.health;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.health.ProgressWatchdog.Condition;
import org.junit.jupiter.api.Test;

class ProgressWatchdogTest {
    private static final int LIMIT_NS = 12;

    private final ProgressWatchdog watchdog = new ProgressWatchdog(LIMIT_NS, 0);
    private long position;
    private long nowNs;

    private boolean after(long durationNs, Condition condition) {
        nowNs += durationNs;
        return watchdog.isStalled(condition, position, nowNs);
    }

    @Test
    void shouldKeepItsTimeWhileTheOtherSurvivorRestarts() {
        assertFalse(after(LIMIT_NS - 1, Condition.NO_LEADER));
        assertFalse(after(100 * LIMIT_NS, Condition.NO_QUORUM));
        assertFalse(after(1, Condition.NO_LEADER));
        assertTrue(after(1, Condition.NO_LEADER));
    }

    @Test
    void shouldStartOverWhenTheNodeAdvancesOrWaitsForItsJournal() {
        assertFalse(after(LIMIT_NS, Condition.BEHIND_LEADER));
        position++;
        assertFalse(after(1, Condition.BEHIND_LEADER));
        assertFalse(after(LIMIT_NS, Condition.BEHIND_LEADER));
        assertFalse(after(1, Condition.BUSY));
        assertFalse(after(LIMIT_NS, Condition.BEHIND_LEADER));
    }

    @Test
    void shouldBackOffOnlyBehindALeader() {
        assertTrue(after(LIMIT_NS + 1, Condition.NO_LEADER));
        assertTrue(after(LIMIT_NS + 1, Condition.NO_LEADER));
        assertTrue(after(LIMIT_NS + 1, Condition.BEHIND_LEADER));
        assertTrue(after(LIMIT_NS + 1, Condition.BEHIND_LEADER));
        assertFalse(after(2 * LIMIT_NS, Condition.BEHIND_LEADER));
        assertTrue(after(1, Condition.BEHIND_LEADER));
    }

    @Test
    void shouldCountAPeersProgressOnlyWithoutALeader() {
        watchdog.onPeerLog(1, 100);
        watchdog.onPeerLog(1, 200);
        assertFalse(after(LIMIT_NS + 1, Condition.NO_LEADER));
        watchdog.onPeerLog(1, 200);
        assertTrue(after(LIMIT_NS + 1, Condition.NO_LEADER));
        watchdog.onPeerLog(1, 300);
        assertTrue(after(LIMIT_NS + 1, Condition.BEHIND_LEADER));
    }
}
