package io.epona.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.peer.ClusterNodeHealth;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeStatusReport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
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
        return NodeStatusReport.ofEarlierRelease(
                state(node), ClusterNodeHealth.UNKNOWN, new NodeFormatVersions(supported, NodeFormatVersions.NOT_OPEN));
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
        assertEquals(EffectsSchemaVersions.BASELINE, poll.commonVersion(List.of(report(1, CURRENT))));
        assertEquals(EffectsSchemaVersions.BASELINE, poll.commonVersion(List.of(report(2, CURRENT))));
    }

    /** Such a release responds to every request that it does not know with its state. */
    @Test
    void shouldAssumeTheBaselineForANodeThatAdvertisesNothing() throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        state(2).write(new DataOutputStream(response));

        NodeFormatVersions format =
                NodeFormatVersions.read(new DataInputStream(new ByteArrayInputStream(response.toByteArray())));

        assertEquals(new NodeFormatVersions(6, 6), format);
    }
}
