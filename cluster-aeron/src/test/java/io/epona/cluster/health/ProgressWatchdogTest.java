package io.epona.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.cluster.health.ProgressWatchdog.Action;
import io.epona.cluster.health.ProgressWatchdog.Condition;
import org.junit.jupiter.api.Test;

class ProgressWatchdogTest {
    private static final int LIMIT_NS = 12;

    private final ProgressWatchdog watchdog = new ProgressWatchdog(LIMIT_NS, 0);
    private long position;
    private long nowNs;

    private Action after(long durationNs, Condition condition) {
        nowNs += durationNs;
        return watchdog.check(condition, position, nowNs);
    }

    @Test
    void shouldKeepItsTimeWhileTheOtherSurvivorRestarts() {
        assertEquals(Action.NONE, after(LIMIT_NS - 1, Condition.NO_LEADER));
        assertEquals(Action.NONE, after(100 * LIMIT_NS, Condition.NO_QUORUM));
        assertEquals(Action.NONE, after(1, Condition.NO_LEADER));
        assertEquals(Action.RESTART, after(1, Condition.NO_LEADER));
    }

    @Test
    void shouldStartOverWhenTheNodeAdvancesOrWaitsForItsJournal() {
        assertEquals(Action.NONE, after(LIMIT_NS, Condition.BEHIND_LEADER));
        position++;
        assertEquals(Action.NONE, after(1, Condition.BEHIND_LEADER));
        assertEquals(Action.NONE, after(LIMIT_NS, Condition.BEHIND_LEADER));
        assertEquals(Action.NONE, after(1, Condition.BUSY));
        assertEquals(Action.NONE, after(LIMIT_NS, Condition.BEHIND_LEADER));
    }

    @Test
    void shouldResyncOnceAndOnlyBehindALeader() {
        assertEquals(Action.RESTART, after(LIMIT_NS + 1, Condition.NO_LEADER));
        assertEquals(Action.RESTART, after(LIMIT_NS + 1, Condition.NO_LEADER));
        assertEquals(Action.RESTART, after(LIMIT_NS + 1, Condition.BEHIND_LEADER));
        assertEquals(Action.RESYNC, after(LIMIT_NS + 1, Condition.BEHIND_LEADER));
        assertEquals(Action.NONE, after(2 * LIMIT_NS, Condition.BEHIND_LEADER));
        assertEquals(Action.RESTART, after(1, Condition.BEHIND_LEADER));
    }

    @Test
    void shouldCountAPeersProgressOnlyWithoutALeader() {
        watchdog.onPeerLog(1, 100);
        watchdog.onPeerLog(1, 200);
        assertEquals(Action.NONE, after(LIMIT_NS + 1, Condition.NO_LEADER));
        watchdog.onPeerLog(1, 200);
        assertEquals(Action.RESTART, after(LIMIT_NS + 1, Condition.NO_LEADER));
        watchdog.onPeerLog(1, 300);
        assertEquals(Action.RESTART, after(LIMIT_NS + 1, Condition.BEHIND_LEADER));
    }
}
