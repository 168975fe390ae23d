package io.epona.cluster.clock;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClockOffsetMonitorTest {
    private static final Map<Integer, Long> OWN_IS_WRONG = Map.of(0, 1_001L, 1, 0L, 2, -1_000L);

    private final ClockOffsetMonitor monitor = new ClockOffsetMonitor();
    private long nowNs;

    /** Whether node 0 steps down within some seconds in this state. */
    private boolean stepsDown(Map<Integer, Long> offsetsMs, Role... roles) {
        ClusterView view = new ClusterView(
                0,
                1,
                IntStream.range(0, roles.length)
                        .mapToObj(node -> new ClusterView.Member(
                                node, "", roles[node], 1, 0, 0, 0, 0, false, "", 0, Map.of(), ""))
                        .toList(),
                new ClusterView.Counters(0, 0, 0, 0, 0),
                offsetsMs);
        return IntStream.range(0, 5).anyMatch(_ -> monitor.run(view, nowNs += TimeUnit.SECONDS.toNanos(1)));
    }

    @Test
    void shouldStepDownOnlyBeyondTheTolerance() {
        assertFalse(stepsDown(Map.of(0, 1_000L, 1, 0L, 2, 0L), Role.LEADER, Role.FOLLOWER, Role.FOLLOWER));
        assertTrue(stepsDown(OWN_IS_WRONG, Role.LEADER, Role.FOLLOWER, Role.FOLLOWER));
    }

    @Test
    void shouldLeadOnWhileTheOthersAreNoQuorum() {
        assertFalse(stepsDown(OWN_IS_WRONG, Role.LEADER, Role.FOLLOWER, Role.UNREACHABLE));
    }

    @Test
    void shouldLeadOnWithoutAMajorityOfAgreeingClocks() {
        assertFalse(stepsDown(Map.of(0, 5_000L, 1, 0L, 2, -5_000L), Role.LEADER, Role.FOLLOWER, Role.FOLLOWER));
        assertFalse(stepsDown(Map.of(0, 5_000L, 1, 0L), Role.LEADER, Role.FOLLOWER, Role.FOLLOWER));
    }

    @Test
    void shouldStepDownAgainOnlyIfAnotherNodeHasLedMeanwhile() {
        assertTrue(stepsDown(OWN_IS_WRONG, Role.LEADER, Role.FOLLOWER, Role.FOLLOWER));
        assertFalse(stepsDown(OWN_IS_WRONG, Role.LEADER, Role.FOLLOWER, Role.FOLLOWER));

        assertFalse(stepsDown(OWN_IS_WRONG, Role.FOLLOWER, Role.LEADER, Role.FOLLOWER));

        assertTrue(stepsDown(OWN_IS_WRONG, Role.LEADER, Role.FOLLOWER, Role.FOLLOWER));
    }
}
