package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UntrustedNetworkTest {
    @Test
    void shouldNotStartAnEmbeddedNodeWithUsersAndNoCertificate(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        ClusterSettings settings = new ClusterSettings(
                0, LoopbackMembers.create(3), data.resolve("cluster"), ClusterSettings.MIN_LOG_LENGTH, 1_000);
        BrokerBuilder builder =
                EponaBroker.builder().dataDirectory(data).port(0).users(Files.createFile(directory.resolve("users")));

        try (BrokerNode node = BrokerNode.start(builder, new AeronAgreement(settings), _ -> {})) {
            String refusal = node.failure().orElseThrow().getMessage();

            assertTrue(refusal.contains("cluster.tls.certificate"), refusal);
            assertFalse(node.awaitStart());
        }
    }
}
