package io.epona.amqp;

import static io.epona.amqp.RawClient.disposition;
import static io.epona.amqp.RawClient.receiver;
import static io.epona.amqp.RawClient.sender;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.amqp.RawClient.Delivery;
import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.gateway.IdleTimeouts;
import io.epona.testing.production.Login;
import jakarta.jms.JMSContext;
import jakarta.jms.TemporaryQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections that end abruptly or in silence, and what their clients send afterwards. */
class ConnectionEndTest {
    private static final Accepted ACCEPTED = Accepted.getInstance();

    private static EponaBroker broker;

    private final String queue = "q." + UUID.randomUUID();

    @BeforeAll
    static void start() throws Exception {
        broker = builder().start();
    }

    private static BrokerBuilder builder() {
        return TestBrokers.builder().inMemory();
    }

    @Test
    void shouldDropALoginWithoutAnOutcomeWhenTheBrokerStops() throws Exception {
        EponaBroker stopping = builder().start();
        try (stopping;
                RawClient silent = new RawClient(stopping.amqpPort());
                RawClient loggingIn = new RawClient(stopping.amqpPort())) {
            loggingIn.exchangeHeader(RawClient.SASL_HEADER);
            loggingIn.expect(SaslMechanisms.class);

            stopping.close();

            assertNull(loggingIn.read());
            assertEquals(0, silent.readHeader().length);
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static RawClient open() throws IOException {
        return RawClient.open(broker.amqpPort());
    }

    @Test
    void shouldNotSettleAnotherMessageWithTheDeliveryIdOfAnEarlierConnection() throws Exception {
        Delivery slow;
        try (RawClient first = open()) {
            first.attach(sender(0, queue));
            first.sendText(0, "slow");
            first.attach(receiver(1, queue));
            slow = first.receive(1);
        }
        try (RawClient second = open()) {
            second.attach(sender(0, queue + ".other"));
            second.sendText(0, "untouched");
            second.attach(receiver(1, queue + ".other"));
            second.receive(1);

            second.settle(slow, ACCEPTED);

            second.detach(1, true);
            second.attach(receiver(1, queue + ".other"));
            assertNotNull(second.drain(1));
        }
    }

    @Test
    void shouldNotRepeatTheTransactionIdOfAnEarlierConnection() throws Exception {
        assertNotEquals(declare(), declare());
    }

    private static Binary declare() throws IOException {
        try (RawClient client = open()) {
            client.attach(sender(0, null).setTarget(new Coordinator()));
            DeliveryState state = client.send(client.transfer(0), new AmqpValue<>(new Declare()));
            return assertInstanceOf(Declared.class, state).getTxnId();
        }
    }

    @Test
    void shouldApplyTheOutcomeOfAClientThatClosesWithMessagesUnread() throws Exception {
        int runs = 15;
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri(), Login.OPERATOR.user(), Login.PASSWORD)) {
            for (int run = 0; run < runs; run++) {
                try (RawClient worker = open()) {
                    worker.attach(sender(1, queue + run));
                    for (int i = 0; i < 20; i++) {
                        worker.write(worker.transfer(1).setSettled(true), new AmqpValue<>(i + " ".repeat(50_000)));
                    }
                    worker.sendText(1, "last");
                    worker.attach(receiver(0, queue + run));
                    worker.write(worker.flow(0, 21));
                    worker.write(disposition(new Delivery(worker.expect(Transfer.class), null), ACCEPTED));
                }

                long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
                while (admin.queue(queue + run).messages() != 20) {
                    assertTrue(System.nanoTime() < deadlineNs, "the outcome is lost");
                }
            }
        }
    }

    @Test
    void shouldCompleteTheSendsBeforeAViolationAndNoneBehindIt() throws Exception {
        try (RawClient client = open();
                RawClient reader = open()) {
            client.attach(sender(0, null));
            Properties to = new Properties().setTo(queue);

            client.writeBytes(RawClient.encode(
                    RawClient.frame(client.transfer(0), to, new AmqpValue<>("before")),
                    RawClient.frame(new Open().setContainerId("again")),
                    RawClient.frame(client.transfer(0), to, new AmqpValue<>("behind"))));

            assertNotNull(client.awaitClose());
            reader.attach(receiver(0, queue));
            assertEquals("before", reader.drain(0).value());
            assertNull(reader.drain(0));
        }
    }

    @Test
    void shouldDropAReplyToARequesterThatHasGoneUnlessItIsDurable() throws Exception {
        Properties to = new Properties();
        try (JMSContext requester = TestBrokers.epona(broker).createContext()) {
            TemporaryQueue replies = requester.createTemporaryQueue();
            to.setTo(replies.getQueueName());
        }
        try (RawClient responder = open()) {
            responder.attach(sender(0, null));
            AmqpValue<String> body = new AmqpValue<>("late");

            responder.write(responder.transfer(0).setSettled(true), to, body);

            assertInstanceOf(Accepted.class, responder.send(responder.transfer(0), to, body));
            assertInstanceOf(
                    Rejected.class, responder.send(responder.transfer(0), new Header().setDurable(true), to, body));
        }
    }

    @ParameterizedTest
    @CsvSource({"-1,true,60000", "-1,false,0", "0,true,0", "5000,true,5000", "5000,false,5000"})
    void shouldLimitSilenceByDefaultOnlyForAClientWithHeartbeats(
            long settingMs, boolean usesHeartbeats, long timeoutMs) {
        assertEquals(timeoutMs, AmqpConnection.idleTimeoutMs(new IdleTimeouts(settingMs, 60_000), usesHeartbeats));
    }

    @Test
    void shouldAdvertiseHalfOfTheIdleTimeoutAndCloseASilentClient() throws Exception {
        try (EponaBroker strict =
                        builder().amqpIdleTimeout(Duration.ofMillis(200)).start();
                RawClient client = new RawClient(strict.amqpPort()).logIn()) {
            client.exchangeHeader(RawClient.AMQP_HEADER);
            client.write(new Open().setContainerId("silent"));

            assertEquals(100, client.expect(Open.class).getIdleTimeout());
            String reason = client.expect(Close.class).getError().getDescription();
            assertTrue(reason.startsWith(ErrorCode.PEER_SILENT.label()), reason);
        }
    }
}
