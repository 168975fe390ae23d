package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redelivery of messages whose client disappeared without closing. */
class RedeliveryWireTest {
    private static final long SENDER = 1;
    private static final long RECEIVER = 2;

    @TempDir
    Path directory;

    private EponaBroker start(int maxDeliveries) throws BrokerStartException {
        DeliveryPolicy policy = new DeliveryPolicy(maxDeliveries, 0, 1, 0, 0, "DEAD.*", "");
        return EponaBroker.builder()
                .dataDirectory(directory)
                .port(0)
                .resumeGraceMs(1_000)
                .destinations(DestinationSettings.DEFAULT.with("#", policy))
                .start();
    }

    /** Ends the connection abnormally, and waits until the broker has requeued its messages. */
    private static void lose(WireClient client) throws IOException {
        client.disconnect(ErrorCode.PROTOCOL_VIOLATION.number());
        assertNull(client.read());
    }

    private static WireClient connect(EponaBroker broker, long id) throws IOException {
        WireClient client = new WireClient(broker.port()).hello(id, false, "");
        client.openSession(1, id).read(SessionOpenedDecoder.TEMPLATE_ID);
        return client;
    }

    private static WireClient consume(EponaBroker broker, String queue, int credit) throws IOException {
        WireClient client = connect(broker, RECEIVER).openQueueConsumer(1, 1, queue);
        client.read(ConsumerOpenedDecoder.TEMPLATE_ID);
        return client.credit(1, credit);
    }

    /** Texts and delivery counts. */
    private static List<String> deliveries(WireClient client, int count) throws IOException {
        List<String> deliveries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            WireClient.Frame frame = client.read(DeliveryDecoder.TEMPLATE_ID);
            DeliveryDecoder delivery =
                    new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
            deliveries.add(WireClient.body(delivery) + ":" + delivery.deliveryCount());
        }
        return deliveries;
    }

    private static void send(EponaBroker broker, int count) throws IOException {
        try (WireClient client = connect(broker, SENDER)) {
            for (int i = 1; i <= count; i++) {
                client.send(1, i, false, "orders", "m" + i).read(SendConfirmedDecoder.TEMPLATE_ID);
            }
        }
    }

    /** The response to a rollback makes the client forget all that has been loaded into the session by then. */
    @Test
    void shouldConfirmALoadAfterTheRollbackThatPrecedesIt() throws Exception {
        try (EponaBroker broker = start(0);
                WireClient client = consume(broker, "orders", 1)) {
            send(broker, 2);
            deliveries(client, 1);
            client.openSession(2, RECEIVER + 1)
                    .openQueueConsumer(2, 2, "orders")
                    .read(ConsumerOpenedDecoder.TEMPLATE_ID);
            deliveries(client.credit(2, 1), 1);
            ByteArrayOutputStream both = new ByteArrayOutputStream();
            new WireClient(both, both, InputStream.nullInputStream())
                    .recover(7, 1, 1, 1)
                    .load(8, 2, 1, 1, 3);

            WireClient.Frame first = client.writeBytes(both.toByteArray()).read(ResponseDecoder.TEMPLATE_ID);

            assertEquals(
                    7,
                    new ResponseDecoder()
                            .wrap(first.buffer(), first.body(), first.blockLength(), first.version())
                            .request());
        }
    }

    @Test
    void shouldCountAndPersistDeliveriesToALostClient() throws Exception {
        try (EponaBroker broker = start(0)) {
            send(broker, 3);
            try (WireClient first = consume(broker, "orders", 2)) {
                assertEquals(List.of("m1:1", "m2:1"), deliveries(first, 2));
                lose(first);
            }
            try (WireClient second = consume(broker, "orders", 1)) {
                assertEquals(List.of("m1:2"), deliveries(second, 1));
                lose(second);
            }
            try (WireClient third = consume(broker, "orders", 1)) {
                assertEquals(List.of("m1:3"), deliveries(third, 1));
            }
        }
        try (EponaBroker broker = start(0);
                WireClient client = consume(broker, "orders", 3)) {
            assertEquals(
                    List.of("m1:3", "m2:2", "m3:1"),
                    deliveries(client, 3),
                    "what was in flight at the end is not counted, and what was never delivered is not flagged");
            assertTrue(broker.failure().isEmpty());
        }
    }

    @Test
    void shouldDeadLetterOnlyTheFirstMessageOfALostClient() throws Exception {
        try (EponaBroker broker = start(2)) {
            send(broker, 3);
            try (WireClient first = consume(broker, "orders", 3)) {
                assertEquals(List.of("m1:1", "m2:1", "m3:1"), deliveries(first, 3));
                lose(first);
            }
            try (WireClient second = consume(broker, "orders", 3)) {
                assertEquals(List.of("m1:2", "m2:2", "m3:2"), deliveries(second, 3));
                lose(second);
            }
            try (WireClient third = consume(broker, "orders", 3)) {
                assertEquals(
                        List.of("m2:2", "m3:2"), deliveries(third, 2), "seen or not, they were not what killed it");
                lose(third);
            }
            try (WireClient fourth = consume(broker, "orders", 1)) {
                assertEquals(List.of("m2:3"), deliveries(fourth, 1), "its mark has used up no attempt");
                lose(fourth);
            }
            try (WireClient fifth = consume(broker, "DEAD.orders", 3)) {
                assertEquals(List.of("m1:1", "m2:1"), deliveries(fifth, 2), "one for each two losses");
            }
        }
    }

    @Test
    void shouldRequeueANonExpiringMessageReportedAsExpired() throws Exception {
        try (EponaBroker broker = start(0)) {
            send(broker, 1);
            try (WireClient client = consume(broker, "orders", 2)) {
                assertEquals(List.of("m1:1"), deliveries(client, 1));
                client.expired(1, 1).expired(1, 99).expired(7, 1);
                assertEquals(List.of("m1:1"), deliveries(client, 1));
            }
        }
    }
}
