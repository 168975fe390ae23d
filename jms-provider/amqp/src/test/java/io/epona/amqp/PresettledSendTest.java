package io.epona.amqp;

import static io.epona.amqp.RawClient.receiver;
import static io.epona.amqp.RawClient.sender;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import java.io.IOException;
import java.util.UUID;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A link without outcomes ends at its first failure, and stores exactly the messages before that. */
class PresettledSendTest {
    private static EponaBroker broker;

    private final String queue = "q." + UUID.randomUUID();
    private final String full = "refusing." + queue;

    @BeforeAll
    static void start() throws Exception {
        DestinationLimits one = new DestinationLimits(1, 0, 0, DestinationLimits.AtLimit.REFUSE);
        broker = TestBrokers.builder()
                .inMemory()
                .destinations(DestinationSettings.DEFAULT.with("refusing.#", DeliveryPolicy.DEFAULT, one))
                .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static byte[] presettled(RawClient client, String to, String text) {
        return RawClient.frame(client.transfer(0).setSettled(true), new Properties().setTo(to), new AmqpValue<>(text));
    }

    private static void attachPresettled(RawClient client) throws IOException {
        client.attach(sender(0, null).setSenderSettleMode(SenderSettleMode.SETTLED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStoreNothingBehindAFailedMessage(boolean isQueueFull) throws Exception {
        try (RawClient client = RawClient.open(broker.amqpPort())) {
            attachPresettled(client);

            client.writeBytes(RawClient.encode(
                    presettled(client, full, "fills it"),
                    presettled(client, queue, "before"),
                    presettled(client, isQueueFull ? full : "no.*.wildcards", "fails"),
                    presettled(client, queue, "behind")));

            assertNotNull(client.expect(Detach.class).getError());
            client.write(new Detach().setHandle(0).setClosed(true));
            attachPresettled(client);
            client.writeBytes(presettled(client, queue, "next link"));
            client.attach(receiver(1, queue));
            assertEquals("before", client.receive(1).value());
            assertEquals("next link", client.receive(1).value());
            assertNull(client.drain(1));
        }
    }

    @Test
    void shouldCarryOnAfterARejectionOnALinkWithOutcomes() throws Exception {
        try (RawClient client = RawClient.open(broker.amqpPort())) {
            attachPresettled(client);
            client.detach(0, true);
            client.attach(sender(0, null));
            AmqpValue<String> body = new AmqpValue<>("text");

            assertInstanceOf(Accepted.class, client.send(client.transfer(0), new Properties().setTo(full), body));
            assertInstanceOf(Rejected.class, client.send(client.transfer(0), new Properties().setTo(full), body));
            assertInstanceOf(Accepted.class, client.send(client.transfer(0), new Properties().setTo(queue), body));
        }
    }
}
