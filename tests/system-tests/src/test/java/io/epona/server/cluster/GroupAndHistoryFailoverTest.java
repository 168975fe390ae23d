package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.NamedReplay;
import io.epona.jms.admin.Replay;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Message groups, replays and searches across a failover in a three-node cluster. */
@Extended
class GroupAndHistoryFailoverTest {
    private static final int TIMEOUT_MS = 30_000;
    private static final int COUNT = 100;

    @TempDir
    private Path directory;

    private InMemoryNodes nodes;

    @BeforeEach
    void startNodes() throws IOException {
        nodes = new InMemoryNodes(
                directory,
                new InMemoryConsensus(new Random(7)),
                builder -> builder.resumeGraceMs(TIMEOUT_MS).journal(journal -> journal.segmentLength(65_536)));
        nodes.elect(0);
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    private JMSContext connect() {
        return new EponaConnectionFactory(nodes.uri()).createContext(JMSContext.CLIENT_ACKNOWLEDGE);
    }

    private static void send(JMSContext context, String group, String text) {
        context.createProducer().setProperty("JMSXGroupID", group).send(context.createQueue("orders"), text);
    }

    @Test
    void shouldKeepAGroupWithItsConsumerUntilItCloses() {
        try (JMSContext other = connect()) {
            JMSConsumer second;
            try (JMSContext holder = connect()) {
                send(other, "a", "a1");
                JMSConsumer first = holder.createConsumer(holder.createQueue("orders"));
                assertEquals("a1", first.receiveBody(String.class, TIMEOUT_MS));
                second = other.createConsumer(other.createQueue("orders"));

                nodes.elect(1);
                send(other, "a", "a2");
                send(other, "a", "a3");

                assertNull(second.receive(500));
            }
            for (String text : List.of("a1", "a2", "a3")) {
                assertEquals(text, second.receiveBody(String.class, TIMEOUT_MS));
            }
        }
    }

    /** Leaves a few segments of messages that are gone from their queue. */
    private void retain(EponaAdmin admin) throws Exception {
        admin.setQueueProperties("orders", true, Map.of("retentionMs", "3600000", "indexedProperties", "customer"));
        try (JMSContext context = connect()) {
            for (int i = 0; i < COUNT; i++) {
                context.createProducer()
                        .setProperty("customer", i)
                        .send(context.createQueue("orders"), new byte[2_000]);
            }
        }
        admin.purge("orders", "", EponaAdmin.NO_LIMIT, _ -> {});
    }

    @Test
    void shouldFindAReplayThatTheFormerLeaderBegan() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(nodes.uri())) {
            retain(admin);
            NamedReplay replay = admin.namedReplay("repair", Replay.ofQueue("orders", Instant.EPOCH));
            long number = replay.begin().number();

            nodes.elect(1);

            assertEquals(new NamedReplay.Start(number, true), replay.begin());
            assertEquals(COUNT, replay.finish(number, _ -> {}));
        }
    }

    @Test
    void shouldRetainWhatTheFormerLeadersArchived() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(nodes.uri())) {
            retain(admin);
            admin.createQueue("again");
            for (int leader : List.of(1, 2)) {
                passOtherTraffic(admin);
                nodes.elect(leader);
                InMemoryNodes.await(
                        () -> !Files.exists(nodes.journal(leader).resolve("0000000000000000.epj")),
                        "first segment is dropped");
            }

            assertEquals(
                    COUNT, admin.replay(Replay.ofQueue("orders", Instant.EPOCH).into("again"), _ -> {}));
            List<Object> sizes = new ArrayList<>();
            admin.forEachRow("destinations", "queue://orders", row -> sizes.add(row.get("retainedBytes")));
            long[] total = {0};
            admin.forEachRow("pastMessages", "queue://orders 0 0", row -> total[0] += (Long) row.get("bytes"));
            assertEquals(List.of(total[0]), sizes);
        }
    }

    private void passOtherTraffic(EponaAdmin admin) throws Exception {
        try (JMSContext context = connect()) {
            for (int i = 0; i < COUNT; i++) {
                context.createProducer().send(context.createQueue("other"), new byte[20_000]);
                admin.purge("other", "", EponaAdmin.NO_LIMIT, _ -> {});
            }
        }
    }

    @Test
    void shouldIndexWhatTheFormerLeaderRetained() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(nodes.uri())) {
            retain(admin);

            nodes.elect(1);

            InMemoryNodes.await(() -> Files.exists(nodes.journal(1).resolve("0000000000000000.epx")), "log is indexed");
            List<Object> states = new ArrayList<>();
            admin.forEachRow("pastMessages", "queue://orders 0 0 customer = 17", row -> states.add(row.get("state")));
            assertEquals(List.of("gone"), states);
        }
    }
}
