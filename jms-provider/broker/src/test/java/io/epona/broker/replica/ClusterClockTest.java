package io.epona.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ClusterClockTest {
    private static final long START_MS = 1_000_000_000;
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

    private long passedMs;

    /** How far the local clock is ahead of the true time. */
    private long aheadMs;

    private PeerClocks peers = PeerClocks.NONE;
    private final ClusterClock clock =
            new ClusterClock(() -> trueMs() + aheadMs, () -> TimeUnit.MILLISECONDS.toNanos(passedMs), () -> peers);

    private long trueMs() {
        return START_MS + passedMs;
    }

    private void measurePeers(long... aheadsMs) {
        peers = new PeerClocks(
                LongStream.of(aheadsMs).mapToObj(each -> START_MS + each).toList());
    }

    private void takeOverFromLeader(long leaderAheadMs) {
        for (int i = 0; i < 20; i++) {
            clock.onLeaderTime(trueMs() + leaderAheadMs);
            passedMs += 100;
        }
        clock.onElected();
    }

    private long errorWith(long ownAheadMs) {
        aheadMs = ownAheadMs;
        return clock.time() - trueMs();
    }

    @Test
    void shouldUseTheLocalClockOnlyWhileItAgreesWithTheMajority() {
        measurePeers(0, 0);
        passedMs += HOUR_MS;

        assertEquals(999, errorWith(999));
        assertEquals(1_000, errorWith(1_000));
        assertEquals(0, errorWith(1_001));
        assertEquals(-1_000, errorWith(-1_000));
        assertEquals(0, errorWith(-1_001));
    }

    @Test
    void shouldIgnoreAMinorityOfWrongClocks() {
        measurePeers(HOUR_MS, 0);
        assertEquals(0, errorWith(0));
        measurePeers(-HOUR_MS, 0);
        assertEquals(0, errorWith(0));
        measurePeers(HOUR_MS, 0, 0, 0);
        assertEquals(0, errorWith(HOUR_MS));
    }

    @Test
    void shouldFollowCorrectedClocksWhateverTheFormerLeaderHad() {
        takeOverFromLeader(2 * HOUR_MS);
        measurePeers(0, 0);

        assertEquals(0, errorWith(0));
        assertEquals(trueMs() + 2 * HOUR_MS, clock.formerLeaderMs());
    }

    @Test
    void shouldUseTheEarlierOfTwoClocks() {
        measurePeers(0);
        assertEquals(0, errorWith(HOUR_MS));
        measurePeers(HOUR_MS);
        assertEquals(0, errorWith(0));
    }

    @Test
    void shouldLetTheFormerLeaderDecideBetweenTwoClocks() {
        takeOverFromLeader(0);
        measurePeers(0);

        assertEquals(0, errorWith(-HOUR_MS));
    }

    @Test
    void shouldNotBeAheadOfAFormerLeaderAmongNodesThatReportNoClock() {
        takeOverFromLeader(0);
        passedMs += HOUR_MS;
        clock.onElected();

        assertEquals(0, errorWith(2 * HOUR_MS));
    }

    @Test
    void shouldNotInheritAWrongClockAmongNodesThatReportNone() {
        takeOverFromLeader(2 * HOUR_MS);

        assertEquals(0, errorWith(0));
    }

    /** A node that was down for an hour replays that hour's timestamps in a moment. */
    @Test
    void shouldNotTreatReplayedTimestampsAsCurrent() {
        for (long agoMs = HOUR_MS; agoMs > HOUR_MS / 2; agoMs -= 1_000) {
            clock.onLeaderTime(trueMs() - agoMs);
            passedMs++;
        }
        clock.onElected();

        assertEquals(0, errorWith(0));
    }
}
