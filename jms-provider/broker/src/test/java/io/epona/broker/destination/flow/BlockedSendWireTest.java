package io.epona.broker.destination.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.WireClient;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationSettings;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends that block at the broker because their destination is full. */
class BlockedSendWireTest {
    private EponaBroker broker;
    private WireClient client;

    @BeforeEach
    void fillQueue() throws Exception {
        DestinationLimits one = new DestinationLimits(1, 0, 0, AtLimit.BLOCK);
        broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .destinations(DestinationSettings.DEFAULT.with("full", DeliveryPolicy.DEFAULT, one))
                .start();
        client = open(1);
        client.send(1, 1, false, "full", "one").read(SendConfirmedDecoder.TEMPLATE_ID);
        client.send(1, 2, false, "full", "two");
    }

    private WireClient open(long id) throws IOException {
        WireClient opened = new WireClient(broker.port()).hello(id, false, "").openSession(1, id);
        opened.read(SessionOpenedDecoder.TEMPLATE_ID);
        return opened;
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        broker.close();
        assertTrue(broker.failure().isEmpty());
    }

    @Test
    void shouldValidateBlockedSendsBeforeTheirTurn() throws Exception {
        client.send(1, 3, false, new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9, 10});

        client.read(DisconnectDecoder.TEMPLATE_ID);

        try (WireClient other = open(2)) {
            other.send(1, 1, false, "others", "three").read(SendConfirmedDecoder.TEMPLATE_ID);
        }
    }

    @Test
    void shouldAcceptBlockedSendsResentOnAnotherSocket() throws Exception {
        client.close();
        client = new WireClient(broker.port()).hello(1, true, "").openSession(1, 1);
        client.read(SessionOpenedDecoder.TEMPLATE_ID);
        client.send(1, 2, false, "full", "two").resumeComplete();
        try (WireClient other = open(2)) {
            other.openQueueConsumer(1, 1, "full").credit(1, 10);
            WireClient.Frame first = other.read(DeliveryDecoder.TEMPLATE_ID);
            assertEquals("one", body(first));
            other.acknowledge(1, 1, 1, 1, 1);
            assertEquals("two", body(other.read(DeliveryDecoder.TEMPLATE_ID)));
        }
        client.read(SendConfirmedDecoder.TEMPLATE_ID);
    }

    @Test
    void shouldNotBlockOthers() throws Exception {
        try (WireClient other = open(2)) {
            other.send(1, 1, false, "others", "three").read(SendConfirmedDecoder.TEMPLATE_ID);
        }
    }

    private static String body(WireClient.Frame frame) {
        return WireClient.body(
                new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version()));
    }
}
