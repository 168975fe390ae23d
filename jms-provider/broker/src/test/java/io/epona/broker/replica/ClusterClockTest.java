package io.epona.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClusterClockTest {
    private static final long START_MS = 1_000_000_000;
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

    private long passedMs;
    /** How far the local clock is ahead of the leader's. */
    private long aheadMs;

    private final ClusterClock clock =
            new ClusterClock(() -> leaderMs() + aheadMs, () -> TimeUnit.MILLISECONDS.toNanos(passedMs));

    private long leaderMs() {
        return START_MS + passedMs;
    }

    private void hearForTwoSeconds() {
        for (int i = 0; i < 20; i++) {
            clock.onLeaderTime(leaderMs());
            passedMs += 100;
        }
    }

    @Test
    void shouldUseTheLocalClockIfItAgreesWithTheLeader() {
        hearForTwoSeconds();
        clock.onElected();
        passedMs += HOUR_MS;
        aheadMs = -300;

        assertEquals(leaderMs(), clock.time());
        aheadMs = 300;
        assertEquals(leaderMs() + 300, clock.time());
    }

    @Test
    void shouldNotGoBackIfTheLocalClockIsBehind() {
        aheadMs = -HOUR_MS;
        clock.onLeaderTime(leaderMs());
        passedMs += 5_000;
        clock.onElected();

        assertEquals(leaderMs(), clock.time());
        passedMs += HOUR_MS;
        assertEquals(leaderMs(), clock.time());
        aheadMs = 0;
        assertEquals(leaderMs(), clock.time());
    }

    @Test
    void shouldCatchUpSlowlyIfTheLocalClockIsAhead() {
        aheadMs = 2 * HOUR_MS;
        hearForTwoSeconds();
        clock.onElected();

        assertEquals(leaderMs(), clock.time());
        passedMs += HOUR_MS;
        assertEquals(leaderMs() + HOUR_MS / 60, clock.time());
        aheadMs = 500;
        assertEquals(leaderMs() + 500, clock.time());
    }

    /** A node that was down for an hour replays that hour's timestamps in a moment. */
    @Test
    void shouldNotTreatReplayedTimestampsAsCurrent() {
        for (long agoMs = HOUR_MS; agoMs > HOUR_MS / 2; agoMs -= 1_000) {
            clock.onLeaderTime(leaderMs() - agoMs);
            passedMs++;
        }
        clock.onElected();

        assertEquals(leaderMs(), clock.time());
    }

    @Test
    void shouldNotGoBackWhenReelected() {
        aheadMs = 2 * HOUR_MS;
        hearForTwoSeconds();
        clock.onElected();
        passedMs += HOUR_MS;
        long beforeMs = clock.time();
        clock.onElected();

        assertEquals(beforeMs, clock.time());
    }
}
