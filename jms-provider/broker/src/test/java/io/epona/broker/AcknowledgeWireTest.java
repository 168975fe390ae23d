package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When the broker confirms acknowledgements. */
class AcknowledgeWireTest {
    private static final long CONNECTION = 4711;
    private static final int COUNT = 100;

    @TempDir
    Path directory;

    private final long[][] held = new long[COUNT][];
    private EponaBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = EponaBroker.builder()
                .dataDirectory(directory)
                .port(Ports.next())
                .start();
    }

    @AfterEach
    void stop() {
        broker.close();
        assertTrue(broker.failure().isEmpty(), () -> "failure: " + broker.failure());
    }

    private WireClient connect(int version, long id, boolean isResumed) throws IOException {
        WireClient client = new WireClient(broker.port()).hello(version, id, isResumed, "", 10_000);
        client.read(WelcomeDecoder.TEMPLATE_ID);
        client.openSession(1, id).read(SessionOpenedDecoder.TEMPLATE_ID);
        return client;
    }

    /** Sends messages to a queue, and receives them all. */
    private WireClient receive(int version) throws IOException {
        WireClient client = connect(version, CONNECTION, false);
        for (int i = 1; i <= COUNT; i++) {
            client.send(1, i, false, "orders", "m" + i);
        }
        client.openQueueConsumer(1, 1, "orders").credit(1, COUNT);
        for (int i = 0; i < COUNT; i++) {
            WireClient.Frame frame = client.read(DeliveryDecoder.TEMPLATE_ID);
            DeliveryDecoder delivery =
                    new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
            held[i] = new long[] {delivery.deliveryId(), delivery.messageNumber()};
        }
        return client;
    }

    /** Sends a message as a barrier, and returns the acknowledgement sequences confirmed before it. */
    private static List<Long> confirmedMeanwhile(WireClient client, long sendSequence) throws IOException {
        client.send(1, sendSequence, false, "others", "last");
        List<Long> confirmed = new ArrayList<>();
        while (true) {
            WireClient.Frame frame = client.read();
            if (frame.template() == AcknowledgeConfirmedDecoder.TEMPLATE_ID) {
                confirmed.add(new AcknowledgeConfirmedDecoder()
                        .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())
                        .sequence());
            } else if (frame.template() == SendConfirmedDecoder.TEMPLATE_ID
                    && new SendConfirmedDecoder()
                                    .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())
                                    .sequence()
                            == sendSequence) {
                return confirmed;
            }
        }
    }

    @Test
    void shouldConfirmOnRequest() throws Exception {
        try (WireClient client = receive(Protocol.VERSION)) {
            for (int i = 1; i < COUNT; i++) {
                client.acknowledge(1, i, 1, i, i);
            }
            assertEquals(List.of(), confirmedMeanwhile(client, COUNT + 1));

            client.askConfirmed(1, COUNT - 1);
            client.read(AcknowledgeConfirmedDecoder.TEMPLATE_ID);
            client.acknowledge(1, COUNT, 1, COUNT, COUNT).askConfirmed(1, COUNT);
            client.read(AcknowledgeConfirmedDecoder.TEMPLATE_ID);
            assertEquals(List.of(), confirmedMeanwhile(client, COUNT + 2));
        }
    }

    @Test
    @Timeout(60)
    void shouldWriteAcknowledgementsPromptlyWithoutAConfirmationRequest() throws Exception {
        try (WireClient client = receive(Protocol.VERSION)) {
            long before = logEnd();
            client.acknowledge(1, 1, 1, 1, COUNT);
            while (logEnd() == before) {
                Thread.onSpinWait();
            }
        }
    }

    private long logEnd() throws Exception {
        return ReadOnlyJournalInspector.open(directory.resolve("journal"))
                .read(new NoVisitor())
                .position();
    }

    @Test
    void shouldAcceptRepeatedKnownAndUnknownAcknowledgements() throws Exception {
        try (WireClient client = receive(Protocol.VERSION)) {
            for (int i = 1; i <= COUNT / 2; i++) {
                client.acknowledge(1, i, 1, i, i);
            }
            confirmedMeanwhile(client, COUNT + 1);
        }
        int port = broker.port();
        broker.close();
        broker = EponaBroker.builder().dataDirectory(directory).port(port).start();
        try (WireClient other = connect(Protocol.VERSION, 1234, false);
                WireClient client = connect(Protocol.VERSION, CONNECTION, true)) {
            other.openQueueConsumer(1, 1, "orders").credit(1, COUNT);
            client.resumeQueueConsumer(1, 1, "orders", COUNT + 1, held).read(ConsumerOpenedDecoder.TEMPLATE_ID);
            client.resumeComplete();

            for (int i = 1; i < COUNT; i++) {
                client.acknowledge(1, i, 1, i, i);
            }
            client.askConfirmed(1, COUNT - 1).read(AcknowledgeConfirmedDecoder.TEMPLATE_ID);

            client.openSession(2, 5).read(SessionOpenedDecoder.TEMPLATE_ID);
            client.send(2, 1, false, "orders", "next");
            WireClient.Frame frame = other.read(DeliveryDecoder.TEMPLATE_ID);
            assertTrue(
                    new DeliveryDecoder()
                                    .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())
                                    .messageNumber()
                            > held[COUNT - 1][1],
                    "what the client holds is not for others");
        }
    }

    private static final class NoVisitor implements JournalVisitor {
        @Override
        public void onRecord(JournalRecordView view) {}

        @Override
        public void onBatch(JournalRecordView view, long syncedPosition) {}

        @Override
        public void onDamage(JournalDamagedRange damage) {}

        @Override
        public void onLost(JournalRecordView view, boolean isIntact) {}
    }
}
