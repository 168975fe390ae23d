package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.store.EffectsSchemaVersions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node 0 decides by the reports of the two others. */
class FormatVersionNegotiatorTest {
    private static final int CURRENT = EffectsSchemaVersions.SUPPORTED;

    private final FormatVersionNegotiator poll = new FormatVersionNegotiator(new ClusterSettings(
            0,
            ClusterSettings.members("a:7670,b:7670,c:7670"),
            Path.of("unused"),
            ClusterSettings.MIN_LOG_LENGTH,
            1_000));

    private static NodeStateForJoin state(int node) {
        return new NodeStateForJoin(node, "members", NodeStateForJoin.Phase.FOLLOWS, 0, -1, 4096, 0);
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
