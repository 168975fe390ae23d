package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.system.jms.integrity.DiskDamage;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage on one node's disk must not cost a message that the others have intact. */
@Tag("slow")
class DamagedLeaderTest {
    @TempDir
    private Path directory;

    @Test
    void shouldFailOverAndDeliverTheIntactCopy() throws Exception {
        try (InMemoryNodes nodes = new InMemoryNodes(
                directory,
                new InMemoryConsensus(new Random(7)),
                builder -> builder.journal(journal -> journal.segmentLength(1024 * 1024)
                        .writeBufferLength(4096)
                        .hotTailLength(0)))) {
            nodes.elect(0);
            try (JMSContext context = new EponaConnectionFactory(nodes.uri()).createContext()) {
                context.createProducer().send(context.createQueue("q"), "the-victim");
                for (int i = 0; i < 20; i++) {
                    context.createProducer().send(context.createQueue("other"), "-".repeat(10_000));
                }
                // A write buffer is reused by the first send after its records have reached the file.
                context.createProducer().send(context.createQueue("other"), "marker");
                InMemoryNodes.await(() -> DiskDamage.isWritten(nodes.directory(0), "marker"), "the file is written");
                context.createProducer().send(context.createQueue("other"), "-".repeat(10_000));
                DiskDamage.BODY.apply(nodes.directory(0), "the-victim");

                JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
                CompletableFuture<Message> received = new CompletableFuture<>();
                consumer.setMessageListener(received::complete);
                InMemoryNodes.await(() -> nodes.node(0).failure().isPresent(), "the damaged node stops");
                nodes.elect(1);

                assertTrue(nodes.node(0).failure().orElseThrow().getMessage().contains("damaged on this node's disk"));
                assertEquals("the-victim", received.get(30, TimeUnit.SECONDS).getBody(String.class));
            }
        }
    }
}
