package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.Extended;
import io.epona.testing.Seeds;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Followers free the space of consumed messages in step with the leader. */
@Extended
class FollowerCompactionTest {
    private static final int SEGMENT_LENGTH = 65_536;
    private static final int MESSAGES = 400;
    private static final int BODY_LENGTH = 8_000;

    @TempDir
    private Path directory;

    private final InMemoryConsensus cluster = new InMemoryConsensus(new Random(Seeds.fixed(1)));

    /** Node 0 recovers from a checkpoint, and is then the leader or a follower. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldDropSegmentsFromBeforeACheckpoint(int leader) throws IOException {
        try (InMemoryNodes nodes = new InMemoryNodes(
                directory, cluster, builder -> builder.journal(journal -> journal.segmentLength(SEGMENT_LENGTH)))) {
            nodes.elect(0);
            try (JMSContext context = new EponaConnectionFactory(nodes.uri()).createContext()) {
                for (int i = 0; i < MESSAGES; i++) {
                    context.createProducer().send(context.createQueue("q"), new byte[BODY_LENGTH]);
                }
            }
            nodes.node(0).close();
            // A node confirms sends before it has written them to its journal, so only a closed one has all its
            // segments.
            int full = fileCount(nodes, 0, ".epj");
            assertTrue(fileCount(nodes, 0, ".epc") > 0, "no checkpoint");
            nodes.start(0);
            nodes.elect(leader);

            receive(nodes, 0, MESSAGES / 2);
            InMemoryNodes.await(
                    () -> IntStream.range(0, InMemoryNodes.COUNT)
                            .allMatch(node -> fileCount(nodes, node, ".epj") < full * 3 / 4),
                    "all nodes drop segments");
            nodes.elect(2 - 2 * leader);
            receive(nodes, MESSAGES / 2, MESSAGES);
        }
    }

    private static void receive(InMemoryNodes nodes, int from, int to) {
        try (JMSContext context = new EponaConnectionFactory(nodes.uri()).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
            for (int i = from; i < to; i++) {
                assertEquals(BODY_LENGTH, consumer.receiveBody(byte[].class, 60_000).length);
            }
        }
    }

    private static int fileCount(InMemoryNodes nodes, int node, String suffix) {
        File[] files = nodes.journal(node).toFile().listFiles((_, name) -> name.endsWith(suffix));
        return files == null ? 0 : files.length;
    }
}
