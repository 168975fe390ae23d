package io.epona.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.peer.ClusterNodeHealth;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.progress.ReplicationStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Node 0 decides by the reports of the two others. */
class FormatVersionNegotiatorTest {
    private static final int CURRENT = EffectsSchemaVersions.SUPPORTED;

    private final FormatVersionNegotiator poll = new FormatVersionNegotiator(new NodeSettings(
            0,
            Stream.of("a", "b", "c")
                    .map(host -> new MemberEndpoints(host, 7670))
                    .toList(),
            Path.of("unused"),
            64L << 20,
            1_000,
            0,
            "",
            null,
            false));

    private static NodeJoinState state(int node) {
        return new NodeJoinState(node, "members", NodeJoinState.Phase.FOLLOWS, 0, -1, 4096, 0);
    }

    private static NodeStatusReport report(int node, int supported) {
        return new NodeStatusReport(
                state(node),
                ClusterNodeHealth.UNKNOWN,
                new NodeFormatVersions(supported, NodeFormatVersions.NOT_OPEN),
                Role.FOLLOWER,
                0,
                null,
                "",
                NodeStatusReport.Details.NONE,
                ReplicationStatus.NONE);
    }

    @Test
    void shouldFindTheLowestVersion() {
        assertEquals(CURRENT - 1, poll.commonVersion(List.of(report(1, CURRENT - 1), report(2, CURRENT))));
    }

    @Test
    void shouldNotExceedItsOwnVersion() {
        assertEquals(CURRENT, poll.commonVersion(List.of(report(1, CURRENT + 1), report(2, CURRENT + 1))));
    }

    @Test
    void shouldNotCountWhatAMemberAdvertisedBeforeItWentDown() {
        assertEquals(EffectsSchemaVersions.FLOOR, poll.commonVersion(List.of(report(1, CURRENT))));
        assertEquals(EffectsSchemaVersions.FLOOR, poll.commonVersion(List.of(report(2, CURRENT))));
    }
}
