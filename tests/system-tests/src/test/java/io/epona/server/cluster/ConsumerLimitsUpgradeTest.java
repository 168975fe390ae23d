package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The delivery rate, the acknowledgement timeout and sticky groups in a cluster whose nodes differ in release. */
class ConsumerLimitsUpgradeTest {
    private static final Map<String, String> LIMITS = Map.of("deliveryRate", "0.5", "ackTimeoutMs", "30000");

    private final InMemoryConsensus cluster = new InMemoryConsensus(new Random(7));

    @Test
    void shouldAcceptThemOnceAllNodesAreUpgradedAndKeepThemOverAFailover(@TempDir Path directory) throws Exception {
        upgrade(directory, EffectsSchemaVersions.CONSUMER_LIMITS, LIMITS);
    }

    @Test
    @Extended
    void shouldAcceptStickyGroupsOnceAllNodesAreUpgraded(@TempDir Path directory) throws Exception {
        upgrade(directory, EffectsSchemaVersions.STICKY_GROUPS, Map.of("stickyGroups", "true"));
    }

    private void upgrade(Path directory, int neededVersion, Map<String, String> properties) throws Exception {
        cluster.advertise(neededVersion - 1);
        try (InMemoryNodes nodes = new InMemoryNodes(directory, cluster, builder -> builder)) {
            nodes.elect(0);
            try (EponaAdmin admin = EponaAdmin.connect(nodes.uri(), null, null)) {
                for (String key : properties.keySet()) {
                    Map<String, String> single = Map.of(key, properties.get(key));
                    JMSException rejection =
                            assertThrows(JMSException.class, () -> admin.setQueueProperties("q", true, single));
                    assertEquals(ErrorCode.NOT_SUPPORTED.label(), rejection.getErrorCode());
                }
                assertNull(admin.queue("q"));

                cluster.advertise(EffectsSchemaVersions.SUPPORTED);
                InMemoryNodes.await(
                        () -> cluster.activeEffectsVersion(0) == EffectsSchemaVersions.SUPPORTED, "activation");
                admin.setQueueProperties("q", true, properties);
                nodes.elect(1);

                assertEquals(properties, admin.queue("q").properties());
            }
        }
    }
}
