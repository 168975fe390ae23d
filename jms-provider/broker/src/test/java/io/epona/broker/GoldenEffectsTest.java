package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Effect records of every version from 6 on must stay readable. {@link #main} wrote these files. They are never
 * rewritten: a new version adds its own.
 */
class GoldenEffectsTest {
    private static final String PRODUCERS = "effects-v6-producers.epj";
    private static final String SELECTORS = "effects-v6-selectors.epj";
    private static final String NORMAL = "JMSPriority BETWEEN 4 AND 4";
    private static final long CONNECTION = 4711;
    private static final long PRODUCER = 99;

    @TempDir
    Path directory;

    @Test
    void shouldReadMessagesAndProducerSequences() throws Exception {
        GoldenSegment.restore(PRODUCERS, directory);

        try (EponaBroker broker =
                        EponaBroker.builder().dataDirectory(directory).port(0).start();
                WireClient client = connect(broker, true)) {
            WireClient.Frame frame = client.openSession(1, PRODUCER).read(SessionOpenedDecoder.TEMPLATE_ID);
            SessionOpenedDecoder opened =
                    new SessionOpenedDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
            assertEquals(5, opened.lastSequence());
            SessionOpenedDecoder.RejectedDecoder rejected = opened.rejected();
            assertEquals(1, rejected.count());
            assertEquals(4, rejected.next().sequence());
            assertEquals(ErrorCode.TRANSACTION_ROLLED_BACK.number(), rejected.code());
            client.resumeComplete().openQueueConsumer(1, 1, "orders").credit(1, 10);
            assertEquals("kept", WireClient.body(delivery(client)));
            assertEquals("committed", WireClient.body(delivery(client)));
            assertEquals("last", WireClient.body(delivery(client)));
        }
    }

    private static DeliveryDecoder delivery(WireClient client) throws IOException {
        WireClient.Frame frame = client.read(DeliveryDecoder.TEMPLATE_ID);
        return new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
    }

    private static WireClient connect(EponaBroker broker, boolean isResumed) throws IOException {
        WireClient client = new WireClient(broker.port()).hello(CONNECTION, isResumed, "");
        client.read(WelcomeDecoder.TEMPLATE_ID);
        return client;
    }

    @Test
    void shouldReadSelectors() throws Exception {
        GoldenSegment.restore(SELECTORS, directory);

        try (EponaBroker broker =
                        EponaBroker.builder().dataDirectory(directory).port(0).start();
                WireClient client = new WireClient(broker.port()).hello(CONNECTION, true, "golden")) {
            client.openSession(1, PRODUCER).read(SessionOpenedDecoder.TEMPLATE_ID);
            client.resumeComplete()
                    .publish(1, 3, "news", "later")
                    .openDurableConsumer(1, 1, "news", "normal", NORMAL)
                    .openDurableConsumer(1, 2, "news", "urgent", "JMSPriority > 4")
                    .openDurableConsumer(1, 3, "news", "all", "")
                    .credit(2, 10)
                    .credit(1, 2)
                    .read(DeliveryDecoder.TEMPLATE_ID);
            assertEquals(
                    "later",
                    WireClient.body(delivery(client)),
                    "the normal subscription has both, the urgent one none");
            client.credit(3, 2);
            assertEquals("kept", WireClient.body(delivery(client)));
            assertEquals("later", WireClient.body(delivery(client)));
        }
    }

    /** Generates the journals in the given directory and keeps their non-empty parts. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        writeProducers(directory.resolve("producers"));
        writeSelectors(directory.resolve("selectors"));
    }

    private static void writeProducers(Path directory) throws Exception {
        try (EponaBroker broker =
                        EponaBroker.builder().dataDirectory(directory).port(0).start();
                WireClient client = connect(broker, false)) {
            client.openSession(1, PRODUCER).read(SessionOpenedDecoder.TEMPLATE_ID);
            client.send(1, 1, false, "orders", "removed").send(1, 2, false, "orders", "kept");
            client.send(1, 1, true, "orders", "committed").send(1, 2, true, "bills", "committed, too");
            client.commit(1, 3, 2).read(SendConfirmedDecoder.TEMPLATE_ID);
            client.send(1, 1, true, "orders", "rejected").commit(1, 4, 2).read(SendRejectedDecoder.TEMPLATE_ID);
            client.send(1, 5, false, "orders", "last").read(SendConfirmedDecoder.TEMPLATE_ID);
            client.openQueueConsumer(1, 1, "orders").credit(1, 1).read(DeliveryDecoder.TEMPLATE_ID);
            client.acknowledge(1, 1, 1, 1, 1).askConfirmed(1, 2).read(AcknowledgeConfirmedDecoder.TEMPLATE_ID);
            client.openSession(2, 100).read(SessionOpenedDecoder.TEMPLATE_ID);
        }
        GoldenSegment.keep(PRODUCERS, directory);
    }

    private static void writeSelectors(Path directory) throws Exception {
        try (EponaBroker broker =
                        EponaBroker.builder().dataDirectory(directory).port(0).start();
                WireClient client = new WireClient(broker.port()).hello(CONNECTION, false, "golden")) {
            client.openSession(1, PRODUCER).read(SessionOpenedDecoder.TEMPLATE_ID);
            client.openDurableConsumer(1, 1, "news", "normal", NORMAL)
                    .openDurableConsumer(1, 2, "news", "urgent", "JMSPriority > 4")
                    .openDurableConsumer(1, 3, "news", "all", "");
            client.publish(1, 1, "news", "kept").read(SendConfirmedDecoder.TEMPLATE_ID);
            client.send(1, 2, false, "orders", "beside").read(SendConfirmedDecoder.TEMPLATE_ID);
        }
        GoldenSegment.keep(SELECTORS, directory);
    }
}
