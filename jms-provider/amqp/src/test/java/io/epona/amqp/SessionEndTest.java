package io.epona.amqp;

import static io.epona.amqp.RawClient.begin;
import static io.epona.amqp.RawClient.encode;
import static io.epona.amqp.RawClient.frame;
import static io.epona.amqp.RawClient.frameOn;
import static io.epona.amqp.RawClient.receiver;
import static io.epona.amqp.RawClient.sender;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.EponaBroker;
import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.production.Login;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Sessions that end while a send has no outcome yet. Frames that are written together are read before any outcome. */
class SessionEndTest {
    private static EponaBroker broker;

    private final String queue = "q." + UUID.randomUUID();

    @BeforeAll
    static void start() throws Exception {
        broker = TestBrokers.builder().inMemory().start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private RawClient openSender(int channelMax) throws IOException {
        RawClient client = new RawClient(broker.amqpPort())
                .logIn()
                .openSession(new Open().setContainerId("raw").setChannelMax(channelMax));
        client.attach(sender(0, queue));
        return client;
    }

    private static void sendAndEnd(RawClient client, byte[]... laterFrames) throws IOException {
        client.writeBytes(encode(
                frame(client.transfer(0), new Header().setDurable(true), new AmqpValue<>("last")),
                frame(new End()),
                encode((Object[]) laterFrames)));
    }

    private static void expectOutcomeAndEnd(RawClient client) throws IOException {
        assertInstanceOf(Accepted.class, client.expect(Disposition.class).getState());
        assertNull(client.expect(End.class).getError());
        assertEquals(0, client.lastChannel());
    }

    private static void expectBegin(RawClient client, int clientChannel, int brokerChannel) throws IOException {
        assertEquals(clientChannel, client.expect(Begin.class).getRemoteChannel());
        assertEquals(brokerChannel, client.lastChannel());
    }

    @Test
    void shouldReportTheOutcomeOfASendBeforeItEndsTheSession() throws Exception {
        try (RawClient client = openSender(1)) {
            sendAndEnd(client);

            expectOutcomeAndEnd(client);
        }
    }

    @Test
    void shouldReportTheOutcomeAndTheEndBeforeItClosesTheConnection() throws Exception {
        try (RawClient client = openSender(1)) {
            sendAndEnd(client, frame(new Close()));

            expectOutcomeAndEnd(client);
            assertNull(client.expect(Close.class).getError());
        }
    }

    @Test
    void shouldServeOtherSessionsUntilItEndsOneWhoseSendStaysBlocked() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri(), Login.OPERATOR.user(), Login.PASSWORD);
                RawClient client = openSender(1)) {
            client.sendText(0, "first");
            admin.setQueueProperties(queue, true, Map.of("maxMessages", "1", "atLimit", "block"));

            sendAndEnd(client, frameOn(1, begin()));

            expectBegin(client, 1, 1);
            assertNull(client.expect(End.class).getError());
        }
    }

    @Test
    void shouldRespondOnAnotherChannelIfTheClientReusesThatOfAnEndingSession() throws Exception {
        try (RawClient client = openSender(1)) {
            sendAndEnd(client, frame(begin()));

            expectBegin(client, 0, 1);
            expectOutcomeAndEnd(client);
            client.attach(receiver(0, queue));
            assertEquals("last", client.receive(0).value());
            assertEquals(1, client.lastChannel());
            client.writeBytes(frameOn(1, begin()));
            expectBegin(client, 1, 0);
        }
    }

    @Test
    void shouldWaitForTheChannelOfAnEndingSessionIfTheClientAllowsNoOther() throws Exception {
        try (RawClient client = openSender(0)) {
            sendAndEnd(client, frame(begin()));

            expectOutcomeAndEnd(client);
            expectBegin(client, 0, 0);
            client.attach(receiver(0, queue));
            assertEquals("last", client.receive(0).value());
        }
    }

    @Test
    void shouldRequeueTheDeliveriesOfAnEndingSessionBeforeTheNextOneReceives() throws Exception {
        try (RawClient client = openSender(1)) {
            client.sendText(0, "first");
            client.sendText(0, "second");
            client.attach(receiver(1, queue));
            client.receive(1);

            client.writeBytes(encode(frame(new End()), frame(begin()), frame(receiver(1, queue))));

            client.skipTo(Attach.class);
            client.write(client.flow(1, 1).setNextIncomingId(0).setDeliveryCount(0));
            assertEquals("first", client.delivery(client.skipTo(Transfer.class)).value());
        }
    }
}
