package io.epona.amqp;

import static io.epona.amqp.RawClient.receiver;
import static io.epona.amqp.RawClient.sender;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.amqp.RawClient.Delivery;
import io.epona.broker.EponaBroker;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.ReceiverSettleMode;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Known interoperability faults of AMQP brokers, checked frame by frame. */
class InteroperabilityTest {
    private static final long WAIT_MS = 30_000;
    private static final int OUT = 0;
    private static final int IN = 1;
    private static final int OTHER = 2;
    private static final Accepted ACCEPTED = Accepted.getInstance();

    private static EponaBroker broker;

    private final String queue = "q." + UUID.randomUUID();
    private RawClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBrokers.builder().dataDirectory(directory).start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void connect() throws IOException {
        client = RawClient.open(broker.amqpPort());
        client.attach(sender(OUT, queue));
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private static JMSContext jms() {
        return TestBrokers.epona(broker).createContext();
    }

    private Delivery sendAndReceive(String text) throws IOException {
        client.sendText(OUT, text);
        client.attach(receiver(IN, queue));
        return client.receive(IN);
    }

    /** Closing the link returns whatever it has not acknowledged. */
    private void assertEmptyAfterClosing() throws IOException {
        client.detach(IN, true);
        client.attach(receiver(IN, queue));
        assertNull(client.drain(IN));
    }

    @Test
    void shouldRespondToEveryDrainOfOneCreditUnderLoad() throws Exception {
        int count = 500;
        client.attach(receiver(IN, queue));
        CompletableFuture<Void> producer = CompletableFuture.runAsync(() -> {
            try (JMSContext jms = jms()) {
                for (int i = 0; i < count; i++) {
                    jms.createProducer()
                            .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                            .send(jms.createQueue(queue), "m" + i);
                }
            }
        });
        int received = 0;
        while (received < count) {
            boolean wasComplete = producer.isDone();
            Delivery delivery = client.drain(IN);
            if (delivery == null) {
                assertFalse(wasComplete, "a drain has missed a message");
            } else {
                assertEquals("m" + received++, delivery.value());
                client.settle(delivery, ACCEPTED);
            }
        }
        producer.get(WAIT_MS, TimeUnit.MILLISECONDS);
        assertEmptyAfterClosing();
    }

    @Test
    void shouldKeepAMessageToANewAddressWithoutCapabilitiesForALaterReceiver() throws IOException {
        client.sendText(OUT, "early");
        try (RawClient later = RawClient.open(broker.amqpPort())) {
            later.attach(receiver(IN, queue));
            assertEquals("early", later.receive(IN).value());
        }
    }

    @Test
    void shouldKeepTheTypeOfACorrelationId() throws IOException {
        client.attach(receiver(IN, queue));
        for (Object id : List.of(UUID.randomUUID(), UnsignedLong.valueOf(-1), new Binary(new byte[] {1, 2}), "7")) {
            client.send(client.transfer(OUT), new Properties().setCorrelationId(id), new AmqpValue<>("m"));
            assertEquals(id, client.receive(IN).section(Properties.class).getCorrelationId());
        }
    }

    @Test
    void shouldDeadLetterAfterRepeatedFailuresButNotCountReleases() throws IOException {
        Delivery delivery = sendAndReceive("poison");
        // The third release is the first that is delayed.
        for (int i = 0; i < 3; i++) {
            client.settle(delivery, i % 2 == 0 ? Released.getInstance() : new Modified(false, false));
            delivery = client.receive(IN);
            assertEquals(0, delivery.failedDeliveries());
        }
        for (int failures = 1; failures < 10; failures++) {
            client.settle(delivery, new Modified(true, false));
            delivery = client.receive(IN);
            assertEquals(failures, delivery.failedDeliveries());
        }
        client.settle(delivery, new Modified(true, false));

        assertEquals("maxDeliveries", deadLetterCause("poison"));
        assertEmptyAfterClosing();
    }

    @Test
    void shouldDeadLetterARejectedMessageAtOnce() throws IOException {
        client.settle(sendAndReceive("bad"), new Rejected());

        assertEquals("rejected", deadLetterCause("bad"));
        assertEmptyAfterClosing();
    }

    private Object deadLetterCause(String text) throws IOException {
        client.attach(receiver(OTHER, "DLQ." + queue));
        Delivery dead = client.receive(OTHER);
        assertEquals(text, dead.value());
        return dead.section(MessageAnnotations.class).getValue().get(Symbol.valueOf("x-opt-JMS_Epona_DeadLetterCause"));
    }

    @Test
    void shouldGiveJmsAStringAsTextWhichIsNotDurableWithoutAHeader() throws Exception {
        client.send(client.transfer(OUT), new AmqpValue<>("plain"));
        try (JMSContext jms = jms()) {
            Message message = jms.createConsumer(jms.createQueue(queue)).receive(WAIT_MS);
            assertEquals("plain", assertInstanceOf(TextMessage.class, message).getText());
            assertEquals(DeliveryMode.NON_PERSISTENT, message.getJMSDeliveryMode());
        }
    }

    @Test
    void shouldRefuseALinkWithANullTerminusAndKeepItsSession() throws IOException {
        assertNull(client.attach(sender(OTHER, "q".repeat(2_000))).getTarget());
        assertEquals(AmqpError.NOT_FOUND, client.expect(Detach.class).getError().getCondition());
        client.write(new Detach().setHandle(OTHER).setClosed(true));

        Attach invalid = receiver(OTHER, queue);
        invalid.getSource()
                .setFilter(Map.of(
                        Symbol.valueOf("any-key"),
                        new UnknownDescribedType(Symbol.valueOf("apache.org:selector-filter:string"), "a = = 1")));
        assertNull(client.attach(invalid).getSource());
        assertEquals(
                AmqpError.INVALID_FIELD, client.expect(Detach.class).getError().getCondition());
        client.write(new Detach().setHandle(OTHER).setClosed(true));

        assertEquals("still open", sendAndReceive("still open").value());
    }

    @Test
    void shouldRespondToADetachOfTheSameKind() throws IOException {
        for (boolean isClosing : new boolean[] {true, false}) {
            for (Attach link : List.of(sender(IN, queue), receiver(IN, queue))) {
                client.attach(link);
                assertEquals(isClosing, client.detach(IN, isClosing).getClosed());
            }
        }
    }

    /** Visiting each id of these ranges would take days. */
    @Test
    void shouldSettleAHugeRangeByItsDeliveriesAndRejectAReversedOne() throws IOException {
        Disposition all = RawClient.disposition(sendAndReceive("m"), ACCEPTED).setLast(0xFFFF_FFFFL);
        for (int i = 0; i < 5_000; i++) {
            client.write(all);
        }
        assertEmptyAfterClosing();

        client.write(all.setFirst(5).setLast(3));
        assertEquals(AmqpError.INVALID_FIELD, client.awaitClose().getCondition());
    }

    @Test
    void shouldConfirmTheRequestedSettleModes() throws IOException {
        for (SenderSettleMode sending : SenderSettleMode.values()) {
            for (ReceiverSettleMode receiving : ReceiverSettleMode.values()) {
                for (Attach link : List.of(sender(IN, queue), receiver(IN, queue))) {
                    Attach response =
                            client.attach(link.setSenderSettleMode(sending).setReceiverSettleMode(receiving));
                    assertEquals(sending, response.getSenderSettleMode());
                    assertEquals(receiving, response.getReceiverSettleMode());
                    client.detach(IN, true);
                }
            }
        }
    }

    @Test
    void shouldSettleAnAcceptanceThatTheClientLeavesUnsettled() throws IOException {
        client.write(RawClient.disposition(sendAndReceive("m"), ACCEPTED).setSettled(false));

        Disposition response = client.expect(Disposition.class);
        assertTrue(response.getSettled());
        assertInstanceOf(Accepted.class, response.getState());
        assertEmptyAfterClosing();
    }

    @Test
    void shouldAcknowledgeAPresettledDeliveryItself() throws IOException {
        client.sendText(OUT, "m");
        client.attach(receiver(IN, queue).setSenderSettleMode(SenderSettleMode.SETTLED));

        assertTrue(client.receive(IN).transfer().getSettled());
        assertEmptyAfterClosing();
    }

    @Test
    void shouldLeaveMessagesToOthersOnceCreditIsWithdrawn() throws IOException {
        client.attach(receiver(IN, queue));
        client.write(client.flow(IN, 100));
        client.write(client.flow(IN, 0).setEcho(true));
        assertEquals(0, client.expect(Flow.class).getLinkCredit());

        client.sendText(OUT, "m");
        client.attach(receiver(OTHER, queue));
        Delivery delivery = client.receive(OTHER);
        assertEquals(OTHER, delivery.transfer().getHandle());
        assertEquals(0, delivery.failedDeliveries());
    }

    @Test
    void shouldRedeliverWhatALostClientHasNotSettled() throws IOException {
        sendAndReceive("m");
        client.close();

        client = RawClient.open(broker.amqpPort());
        client.attach(receiver(IN, queue));
        assertEquals(1, client.receive(IN).failedDeliveries());
    }

    @Test
    void shouldStoreNothingOfAnAbortedMessage() throws IOException {
        client.write(client.transfer(OUT).setMore(true), new AmqpValue<>("aborted"));
        client.write(new Transfer().setHandle(OUT).setAborted(true));

        assertEquals("next", sendAndReceive("next").value());
    }

    @Test
    void shouldRouteByTheMessagesAddressOnTheAnonymousRelay() throws IOException {
        client.attach(sender(OTHER, null));
        assertInstanceOf(Rejected.class, client.send(client.transfer(OTHER), new AmqpValue<>("nowhere")));
        assertInstanceOf(
                Accepted.class,
                client.send(client.transfer(OTHER), new Properties().setTo("/queues/" + queue), new AmqpValue<>("m")));

        client.attach(receiver(IN, queue));
        assertEquals("m", client.receive(IN).value());
    }

    @Test
    void shouldRollBackATransactionOneOfWhoseSendsWasRejected() throws IOException {
        Delivery request = sendAndReceive("request");
        client.attach(sender(OTHER, null).setTarget(new Coordinator()));
        Binary id = assertInstanceOf(
                        Declared.class, client.send(client.transfer(OTHER), new AmqpValue<>(new Declare())))
                .getTxnId();
        client.settle(request, new TransactionalState().setTxnId(id).setOutcome(ACCEPTED));
        TransactionalState inside = new TransactionalState().setTxnId(id);
        client.send(client.transfer(OUT).setState(inside), new AmqpValue<>("reply"));
        DeliveryState malformed = client.send(client.transfer(OUT).setState(inside), new byte[] {0x7f, 0});
        assertInstanceOf(
                Rejected.class,
                assertInstanceOf(TransactionalState.class, malformed).getOutcome());

        DeliveryState commit = client.send(client.transfer(OTHER), new AmqpValue<>(new Discharge().setTxnId(id)));

        assertEquals(
                TransactionErrors.TRANSACTION_ROLLBACK,
                assertInstanceOf(Rejected.class, commit).getError().getCondition());
        Delivery again = client.receive(IN);
        assertEquals(List.of("request", 1L), List.of(again.value(), again.failedDeliveries()));
        assertNull(client.drain(IN));
    }
}
