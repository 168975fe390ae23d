package io.epona.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Member;
import io.epona.broker.replica.ClusterView.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterHealthFindingsTest {
    private static ClusterView view(String roles) {
        List<Member> members = new ArrayList<>();
        for (String role : roles.split(" ")) {
            members.add(
                    new Member(members.size(), "host", Role.valueOf(role), 1, 0, 0, 0, 0, false, "", 0, Map.of(), ""));
        }
        return new ClusterView(0, 0, members, null, Map.of());
    }

    @ParameterizedTest
    @CsvSource({
        "ELECTING ELECTING ELECTING, is electing a leader, false",
        "ELECTING ELECTING UNREACHABLE, is electing a leader, false",
        "FOLLOWER FOLLOWER UNREACHABLE, is electing a leader, false",
        "ELECTING ELECTING RESYNCING, is electing a leader, false",
        "LEADER ELECTING UNREACHABLE, waits for followers, false",
        "LEADER LAGGING LAGGING, has no quorum, false",
        "ELECTING DISK_FULL DISK_FULL, has no quorum, false",
        "ELECTING STARTING UNREACHABLE, has no quorum, true",
        "ELECTING UNREACHABLE UNREACHABLE, has no quorum, true",
        "ELECTING ELECTING UNREACHABLE UNREACHABLE UNREACHABLE, has no quorum, true"
    })
    void shouldTellAnElectionFromALostQuorum(String roles, String state, boolean needsMissingNodes) {
        List<String> lines = ClusterHealthFindings.in(view(roles)).stream()
                .map(HealthFinding::line)
                .toList();

        assertTrue(lines.getFirst().startsWith("! cluster " + state), lines::toString);
        assertEquals(needsMissingNodes, lines.toString().contains("start the missing nodes"), lines::toString);
    }
}
