package io.epona.cluster.progress;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReplicationStatusTest {
    private static final List<PeerProgress> PEERS = List.of(
            new PeerProgress(1, ago(10), ago(20), ago(20)),
            new PeerProgress(2, ago(40), ago(30), ago(30)),
            new PeerProgress(3, ago(50), ago(9_000), ago(9_000)),
            new PeerProgress(4, ago(8_000), ago(60), ago(60)));

    private static long ago(long ageMs) {
        return -TimeUnit.MILLISECONDS.toNanos(ageMs);
    }

    @Test
    void shouldTakeTheOlderEvidenceOfAFollowerAndTheQuorumsForTheLeader() {
        ReplicationStatus status = ReplicationStatus.ofLeader(0, ago(60_000), PEERS, 0);

        assertEquals(Map.of(0, 40L, 1, 20L, 2, 40L, 3, 9_000L, 4, 8_000L), status.lagsMs());
    }

    @Test
    void shouldNotBlameALeaderForTheTimeBeforeItsElection() {
        assertEquals(5, ReplicationStatus.ofLeader(0, ago(5), PEERS, 0).lagMs(0));
    }
}
