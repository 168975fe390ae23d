package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.journal.disk.DirectoryLock;
import io.epona.server.cli.CliResult;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.system.jms.integrity.DiskDamage;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage on one node's disk must not cost a message that the others have intact. */
class DamagedLeaderTest {
    @TempDir
    private Path directory;

    private final InMemoryConsensus cluster = new InMemoryConsensus(new Random(7));

    private InMemoryNodes startNodes() throws Exception {
        InMemoryNodes nodes = new InMemoryNodes(
                directory,
                cluster,
                builder -> builder.scrubRate(0)
                        .journal(journal -> journal.segmentLength(1024 * 1024)
                                .writeBufferLength(4096)
                                .hotTailLength(0)));
        nodes.elect(0);
        return nodes;
    }

    private static void damage(InMemoryNodes nodes, JMSContext context) throws Exception {
        for (int i = 0; i < 20; i++) {
            context.createProducer().send(context.createQueue("other"), "-".repeat(10_000));
        }
        // A write buffer is reused by the first send after its records have reached the file.
        context.createProducer().send(context.createQueue("other"), "marker");
        InMemoryNodes.await(() -> DiskDamage.isWritten(nodes.directory(0), "marker"), "the file is written");
        context.createProducer().send(context.createQueue("other"), "-".repeat(10_000));
        DiskDamage.BODY.apply(nodes.directory(0), "the-victim");
    }

    /** The consumer is opened on another thread, since the failover may come before the response. */
    private static void assertReceivesAfterFailover(InMemoryNodes nodes, Supplier<JMSConsumer> consumer)
            throws Exception {
        CompletableFuture<String> received = CompletableFuture.supplyAsync(
                () -> consumer.get().receiveBody(String.class, 30_000), task -> new Thread(task).start());
        InMemoryNodes.await(() -> nodes.node(0).failure().isPresent(), "the damaged node stops");
        nodes.elect(1);

        assertTrue(nodes.node(0).failure().orElseThrow().getMessage().contains("damaged on this node's disk"));
        assertEquals("the-victim", received.get(60, TimeUnit.SECONDS));
        // The node could not reopen its journal after a resync otherwise.
        DirectoryLock.acquire(nodes.journal(0)).close();
    }

    @Test
    void shouldServeDespiteDamageToAConsumedMessageUntilTheOthersAreAQuorum() throws Exception {
        try (InMemoryNodes nodes = startNodes();
                JMSContext context = new EponaConnectionFactory(nodes.uri()).createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue("q"))) {
            context.createProducer().send(context.createQueue("q"), "the-victim");
            assertEquals("the-victim", consumer.receiveBody(String.class, 30_000));
            cluster.cutOff(2);
            damage(nodes, context);

            assertEquals(
                    1,
                    CliResult.exitCodeOf("backup", directory.resolve("backup").toString(), "--url", nodes.uri()));
            InMemoryNodes.await(() -> hasFoundDamage(nodes), "the damage is found");
            context.createProducer().send(context.createQueue("q"), "next");
            assertEquals("next", consumer.receiveBody(String.class, 30_000));

            cluster.cutOff(InMemoryConsensus.NOBODY);
            CompletableFuture<Void> sent = CompletableFuture.runAsync(
                    () -> context.createProducer().send(context.createQueue("q"), "last"),
                    task -> new Thread(task).start());
            InMemoryNodes.await(() -> nodes.node(0).failure().isPresent(), "the damaged node stops");
            nodes.elect(1);
            sent.get(60, TimeUnit.SECONDS);
            assertEquals("last", consumer.receiveBody(String.class, 30_000));
        }
    }

    private static boolean hasFoundDamage(InMemoryNodes nodes) {
        try (EponaAdmin admin = EponaAdmin.connect(nodes.uri())) {
            return (Long) BrokerStatusSnapshot.status(admin).get("damagedRecords") > 0;
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldFailOverAndDeliverTheIntactCopy() throws Exception {
        try (InMemoryNodes nodes = startNodes();
                JMSContext context = new EponaConnectionFactory(nodes.uri()).createContext()) {
            context.createProducer().send(context.createQueue("q"), "the-victim");
            damage(nodes, context);

            assertReceivesAfterFailover(nodes, () -> context.createConsumer(context.createQueue("q")));
        }
    }

    @Test
    void shouldFailOverRatherThanSkipDamagedHistory() throws Exception {
        try (InMemoryNodes nodes = startNodes();
                JMSContext context = new EponaConnectionFactory(nodes.uri()).createContext()) {
            try (EponaAdmin admin = EponaAdmin.connect(nodes.uri())) {
                admin.setTopicProperties("t", true, Map.of("retentionMs", "3600000"));
            }
            context.createProducer().send(context.createTopic("t"), "the-victim");
            context.createProducer().send(context.createTopic("t"), "next");
            damage(nodes, context);

            assertReceivesAfterFailover(
                    nodes, () -> context.createSharedDurableConsumer(context.createTopic("t?from=start"), "s"));
        }
    }
}
