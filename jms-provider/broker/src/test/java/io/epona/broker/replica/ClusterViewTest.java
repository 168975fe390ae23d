package io.epona.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView.Member;
import io.epona.broker.replica.ClusterView.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
    private static final long BLOCKED_MS = ClusterView.MAX_LAG_MS + 1;
    private static final long LAG_MS = 100;
    private static final long SILENT_MS = 400;

    private static Member member(int node, Role role, Map<Integer, Long> echoAgesMs) {
        return new Member(node, "host" + node, role, 1, 0, SILENT_MS, 0, 0, false, "", LAG_MS, echoAgesMs, "");
    }

    /** Node 0 leads, and all others but node 1 are followers without a problem. */
    private static ClusterView view(int size, Role roleOfOne, Map<Integer, Long> echoAgesOfOneMs) {
        List<Member> members =
                new ArrayList<>(List.of(member(0, Role.LEADER, Map.of()), member(1, roleOfOne, echoAgesOfOneMs)));
        while (members.size() < size) {
            members.add(member(members.size(), Role.FOLLOWER, Map.of()));
        }
        return new ClusterView(0, 0, members, null, Map.of());
    }

    @Test
    void shouldStopOnlyTheLaggingOneOfThree() {
        ClusterView view = view(3, Role.LAGGING, Map.of());

        assertEquals(List.of(false, true, false), List.of(view.canStop(0), view.canStop(1), view.canStop(2)));
    }

    @Test
    void shouldStopTheLeaderOnlyIfEverySuccessorReachesAQuorum() {
        assertTrue(view(3, Role.FOLLOWER, Map.of(2, ClusterView.MAX_LAG_MS)).canStop(0));
        assertFalse(view(3, Role.FOLLOWER, Map.of(2, BLOCKED_MS)).canStop(0));
        assertTrue(view(5, Role.FOLLOWER, Map.of(2, BLOCKED_MS)).canStop(0));
        assertFalse(view(5, Role.FOLLOWER, Map.of(2, BLOCKED_MS, 3, BLOCKED_MS)).canStop(0));
        assertTrue(view(5, Role.LAGGING, Map.of()).canStop(0));
        assertFalse(view(5, Role.LAGGING, Map.of(2, BLOCKED_MS, 3, BLOCKED_MS)).canStop(0));
    }

    @Test
    void shouldNeedFreshLinksOnlyToStopTheLeader() {
        ClusterView view = view(3, Role.FOLLOWER, Map.of(2, 200L));

        assertFalse(view.isFreshWithout(2, LAG_MS - 1));
        assertTrue(view.isFreshWithout(2, LAG_MS));
        assertFalse(view.isFreshWithout(0, 200 + SILENT_MS - 1));
        assertTrue(view.isFreshWithout(0, 200 + SILENT_MS));
    }
}
