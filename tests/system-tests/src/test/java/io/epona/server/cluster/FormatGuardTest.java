package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliResult;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster in memory in which, at first, a node supports only the floor of the effects versions. */
class FormatGuardTest {
    private static final int SEGMENT_LENGTH = 65_536;

    @TempDir
    private Path directory;

    private final InMemoryConsensus cluster = new InMemoryConsensus(new Random(7));
    private InMemoryNodes nodes;

    @BeforeEach
    void startNodes() throws IOException {
        cluster.advertise(EffectsSchemaVersions.FLOOR);
        nodes = new InMemoryNodes(
                directory, cluster, builder -> builder.journal(journal -> journal.segmentLength(SEGMENT_LENGTH)));
        nodes.elect(0);
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    @Test
    void shouldWriteNothingNewWhileANodeIsOlder() throws Exception {
        passUntilCompacted();
        nodes.elect(1);

        assertEquals(EffectsSchemaVersions.FLOOR, leadersVersion());
        nodes.awaitSame();
        for (int node = 0; node < InMemoryNodes.COUNT; node++) {
            assertEquals(EffectsSchemaVersions.FLOOR, cluster.activeEffectsVersion(node));
        }
    }

    @Test
    void shouldActivateOnAllNodesWithoutTraffic() {
        cluster.advertise(EffectsSchemaVersions.SUPPORTED);

        awaitActivated();
    }

    @Test
    void shouldKeepTheVersionThroughCompactionRestartAndFailover() throws Exception {
        cluster.advertise(EffectsSchemaVersions.SUPPORTED);
        awaitActivated();
        // As when a node is down.
        cluster.advertise(EffectsSchemaVersions.FLOOR);
        passUntilCompacted();
        nodes.awaitSame();

        for (int node : new int[] {1, 0}) {
            nodes.node(node).close();
            assertTrue(hasActivation(node), "node " + node);
            nodes.start(node);
            nodes.elect(node);
            assertEquals(EffectsSchemaVersions.SUPPORTED, leadersVersion());
        }
    }

    private void awaitActivated() {
        InMemoryNodes.await(
                () -> IntStream.range(0, InMemoryNodes.COUNT)
                        .allMatch(node -> cluster.activeEffectsVersion(node) == EffectsSchemaVersions.SUPPORTED),
                "all nodes have activated the version");
    }

    /** Sends and receives until all nodes have dropped their first segment. */
    private void passUntilCompacted() {
        try (JMSContext context = new EponaConnectionFactory(nodes.uri()).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("passing"));
            InMemoryNodes.await(
                    () -> {
                        context.createProducer().send(context.createQueue("passing"), new byte[SEGMENT_LENGTH / 4]);
                        assertNotNull(consumer.receive(30_000));
                        return IntStream.range(0, InMemoryNodes.COUNT)
                                .noneMatch(
                                        node -> Files.exists(nodes.journal(node).resolve("0000000000000000.epj")));
                    },
                    "first segments are dropped");
        }
    }

    private boolean hasActivation(int node) {
        return CliResult.run("", "journal", "dump", nodes.directory(node).toString()).out().stream()
                .anyMatch(line -> line.contains("FormatActivated"));
    }

    private long leadersVersion() throws JMSException {
        List<Long> versions = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(nodes.uri())) {
            admin.forEachRow("status", "", row -> versions.add((Long) row.get("effectsVersion")));
        }
        return versions.getFirst();
    }
}
