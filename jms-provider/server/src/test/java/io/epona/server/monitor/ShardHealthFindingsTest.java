package io.epona.server.monitor;

import static io.epona.server.monitor.ShardHealthFindings.STUCK_MOVE_MS;
import static io.epona.server.monitor.ShardHealthFindings.UNSETTLED_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.report.ReportType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ShardHealthFindingsTest {
    private static final ShardStatus MOVING = new ShardStatus(
            3,
            List.of(new ShardStatus.Shard(0, "a", true, 3, 0, 0), new ShardStatus.Shard(1, "b", true, 3, 0, 0)),
            List.of(new ShardStatus.Rule("queue://q", List.of(1), false, "assigned")),
            List.of());

    @Test
    void shouldCallAMoveStuckAfterItsLimit() {
        assertEquals(List.of(), warnings("movePhaseMs", STUCK_MOVE_MS - 1));
        assertEquals(
                List.of("have a stuck move: destinations=queue://q phase=assigned phaseMs=600000"),
                warnings("movePhaseMs", STUCK_MOVE_MS));
    }

    @Test
    void shouldCallACommitUnsettledAfterItsLimit() {
        assertEquals(List.of(), warnings("oldestUnsettledMs", UNSETTLED_MS - 1));
        assertEquals(
                List.of("has an unsettled commit, whose messages are locked: inDoubt=0 oldestMs=60000"),
                warnings("oldestUnsettledMs", UNSETTLED_MS));
    }

    @Test
    void shouldOnlyWarnOfAShardThatHasNoSupervisor() {
        ShardHealthFindings health = withSecondShard(Map.of("supervisor", "absent"));

        assertEquals(List.of(), health.findings());
        assertEquals(
                List.of("shard 1"),
                health.warnings().stream().map(HealthFinding::subject).toList());
    }

    private static List<String> warnings(String column, long value) {
        ShardHealthFindings health = withSecondShard(Map.of(column, value, "supervisor", "connected"));
        assertEquals(List.of(), health.findings());
        return health.warnings().stream().map(HealthFinding::problem).toList();
    }

    private static ShardHealthFindings withSecondShard(Map<String, Object> report) {
        return new ShardHealthFindings(
                MOVING,
                new TreeMap<>(Map.of(
                        0, ReportType.SHARD.read(Map.of("supervisor", "connected")),
                        1, ReportType.SHARD.read(report))),
                List.of());
    }
}
