package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.wire.RecoverDecoder;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** New work waits for an unanswered rollback. A resume would repeat that after the work, which would lose messages. */
class PendingRollbackTest {
    private static final Queue ORDERS = new EponaQueue("orders");

    private final FakeBroker broker = new FakeBroker();
    private Connection connection;
    private Session session;
    private MessageProducer producer;

    @BeforeEach
    void interruptARollback() throws JMSException {
        connection = new EponaConnectionFactory(broker.uri("requestTimeoutMs=0")).createConnection();
        session = connection.createSession(Session.SESSION_TRANSACTED);
        producer = session.createProducer(ORDERS);
        MessageConsumer consumer = session.createConsumer(ORDERS);
        connection.start();
        broker.awaitCount("ConsumerCredit", 1);
        broker.deliver(1, 1);
        assertNotNull(consumer.receive(Await.DEADLINE_MS));
        broker.defer(RecoverDecoder.TEMPLATE_ID);
        Thread.currentThread().interrupt();
        try {
            assertThrows(JMSException.class, session::rollback);
        } finally {
            Thread.interrupted();
        }
        broker.awaitCount("Recover", 1);
    }

    @AfterEach
    void close() throws Exception {
        broker.respondToDeferred();
        connection.close();
        broker.close();
    }

    @Test
    void shouldNotCommitWhatItRequeues() throws Exception {
        CompletableFuture<Object> commit = Await.startBlocked(() -> {
            session.commit();
            return null;
        });

        broker.respondToDeferred();

        Await.result(commit);
        assertEquals(List.of(), broker.starting("Commit"));
    }

    @Test
    void shouldNotSendBeforeItsResponse() throws Exception {
        CompletableFuture<Object> send = Await.startBlocked(() -> {
            producer.send(session.createMessage());
            return null;
        });
        assertEquals(List.of(), broker.starting("Send"));

        broker.respondToDeferred();

        Await.result(send);
        session.commit();
        assertEquals(1, broker.starting("Send").size());
    }
}
