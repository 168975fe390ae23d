package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.wire.AcknowledgeDecoder;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a client requests confirmation of its acknowledgements. */
class AcknowledgeConfirmationTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final int ASK_FRAMES = 64;
    private static final long ASK_PERIOD_NS = 1_000_000_000;

    private final FakeBroker broker = new FakeBroker();
    private Connection connection;
    private Session session;
    private MessageConsumer consumer;

    @BeforeEach
    void open() throws JMSException {
        connection = new EponaConnectionFactory(broker.uri("prefetchMessages=10000")).createConnection();
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        broker.close();
    }

    private void consume(int mode) throws JMSException {
        session = connection.createSession(mode);
        consumer = session.createConsumer(ORDERS);
        connection.start();
    }

    /** Receives messages, acknowledging each in a separate frame. */
    private void receive(int count) throws JMSException {
        for (int id = 1; id <= count; id++) {
            broker.deliver(1, id);
            consumer.receive(Await.DEADLINE_MS);
            broker.await("Acknowledge session=1 sequence=" + id + " ranges=1:" + id + "-" + id);
        }
    }

    /** Waits until the broker has processed a frame and the client has processed the response. */
    private void awaitDealtWith(String frame) throws JMSException {
        broker.await(frame);
        connection.createSession().close();
    }

    @Test
    void shouldRequestConfirmationsInBatches() throws JMSException {
        consume(Session.AUTO_ACKNOWLEDGE);
        long startNs = System.nanoTime();

        receive(10 * ASK_FRAMES);

        broker.await("AskConfirmed session=1 sequence=" + 10 * ASK_FRAMES);
        long askPeriods = (System.nanoTime() - startNs) / ASK_PERIOD_NS;
        int askedCount = broker.starting("AskConfirmed").size();
        assertTrue(askedCount <= 10 + 1 + askPeriods, () -> "asked=" + askedCount + " periods=" + askPeriods);
    }

    @Test
    void shouldRequestConfirmationWhenIdle() throws JMSException {
        consume(Session.AUTO_ACKNOWLEDGE);

        receive(1);
        awaitDealtWith("AskConfirmed session=1 sequence=1");
        broker.cut();

        broker.await("ResumeComplete");
        assertEquals(List.of(), broker.starting("Acknowledge", "AskConfirmed"));
    }

    @Test
    void shouldForgetAClosedConsumerSoon() throws JMSException {
        consume(Session.AUTO_ACKNOWLEDGE);
        receive(2);
        consumer.close();
        assertEquals(List.of("AskConfirmed session=1 sequence=2"), broker.starting("AskConfirmed"));

        broker.cut();

        broker.await("ResumeComplete");
        assertEquals(List.of(), broker.starting("OpenConsumer", "Acknowledge", "AskConfirmed"));
    }

    @Test
    void shouldRepeatTheRequestAfterAConnectionLoss() throws Exception {
        consume(Session.AUTO_ACKNOWLEDGE);
        broker.ignore(AcknowledgeDecoder.TEMPLATE_ID);
        receive(1);
        CompletableFuture<Void> call = Await.start(() -> {
            session.close();
            return null;
        });
        awaitDealtWith("AskConfirmed session=1 sequence=1");
        broker.respondTo(AcknowledgeDecoder.TEMPLATE_ID);

        broker.cut();

        Await.result(call);
        assertEquals(
                List.of("Acknowledge session=1 sequence=1 ranges=1:1-1", "AskConfirmed session=1 sequence=1"),
                broker.starting("Acknowledge", "AskConfirmed"));
    }
}
