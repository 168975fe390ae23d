package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackRuntimeException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import jakarta.resource.spi.TransactionSupport.TransactionSupportLevel;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sessions and pooled connections that outlive a transaction. The pool has room for one connection. */
class SessionReuseTest {
    private static final int TIMEOUT_MS = 20_000;

    private LocalBroker broker;
    private FakeApplicationServer server;
    private TransactionManager transactions;
    private ServerConnectionFactory factory;
    private JMSContext outside;
    private Queue queue;

    @BeforeEach
    void start() throws Exception {
        broker = LocalBroker.inMemory(0);
        server = FakeApplicationServer.start(broker.uri());
        transactions = server.transactions();
        factory = server.pool();
        outside = new EponaConnectionFactory(broker.uri()).createContext();
        queue = outside.createQueue("orders");
    }

    @AfterEach
    void stop() {
        outside.close();
        server.close();
        broker.close();
    }

    /** Empties the queue. */
    private List<String> sent() {
        outside.createProducer().setPriority(0).send(queue, "end");
        List<String> texts = new ArrayList<>();
        try (JMSConsumer consumer = outside.createConsumer(queue)) {
            for (String text = next(consumer); !text.equals("end"); text = next(consumer)) {
                texts.add(text);
            }
        }
        return texts;
    }

    private static String next(JMSConsumer consumer) {
        return consumer.receiveBody(String.class, TIMEOUT_MS);
    }

    private void send(String text) {
        try (JMSContext context = factory.createContext()) {
            context.createProducer().send(queue, text);
        }
    }

    /** Rolls back on another thread, as the transaction manager does on a timeout. */
    private void timeOut() throws Exception {
        Transaction transaction = transactions.getTransaction();
        FutureTask<Void> reaper = new FutureTask<>(() -> {
            transaction.rollback();
            return null;
        });
        new Thread(reaper).start();
        reaper.get();
    }

    @Test
    void shouldServeTheNextUserAfterATimeout() throws Exception {
        transactions.begin();
        send("timed out");
        timeOut();
        transactions.suspend();

        send("next");

        assertEquals(List.of("next"), sent());
    }

    @Test
    void shouldRejectWorkAfterATimeoutUntilTheThreadLeavesTheTransaction() throws Exception {
        outside.createProducer().send(queue, "waiting");
        transactions.begin();
        try (JMSContext context = factory.createContext()) {
            JMSProducer producer = context.createProducer().send(queue, "early");
            JMSConsumer consumer = context.createConsumer(queue);
            timeOut();

            assertThrows(TransactionRolledBackRuntimeException.class, () -> producer.send(queue, "late"));
            assertThrows(TransactionRolledBackRuntimeException.class, () -> next(consumer));

            transactions.suspend();
            assertEquals("waiting", next(consumer));
            producer.send(queue, "afterwards");
        }
        assertEquals(List.of("afterwards"), sent());
    }

    @ParameterizedTest
    @EnumSource(names = {"XATransaction", "LocalTransaction"})
    void shouldEnlistACachedSessionInEachTransaction(TransactionSupportLevel level) throws Exception {
        try (Connection connection = server.pool(server.newFactory(), level).createConnection()) {
            Session session = connection.createSession();
            MessageProducer producer = session.createProducer(queue);
            for (String text : List.of("rolled back", "committed", "rolled back")) {
                transactions.begin();
                producer.send(session.createTextMessage(text));
                if (text.equals("committed")) {
                    transactions.commit();
                } else {
                    transactions.rollback();
                }
            }
            producer.send(session.createTextMessage("without"));
        }
        assertEquals(List.of("committed", "without"), sent());
    }

    @Test
    void shouldFollowNestedTransactionsAndKeepTheProducersSettings() throws Exception {
        byte[] correlationId = {-1, 0, -2};
        try (JMSContext context = server.pool(2).createContext()) {
            JMSProducer producer = context.createProducer()
                    .setPriority(7)
                    .setProperty("count", 3)
                    .setJMSType("order")
                    .setJMSCorrelationIDAsBytes(correlationId);
            transactions.begin();
            producer.send(queue, "outer");
            Transaction outer = transactions.suspend();
            transactions.begin();
            producer.send(queue, "inner");
            transactions.commit();
            transactions.resume(outer);
            producer.send(queue, "outer");
            transactions.rollback();
        }
        try (JMSConsumer consumer = outside.createConsumer(queue)) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertEquals("inner", message.getBody(String.class));
            assertEquals(7, message.getJMSPriority());
            assertEquals(3, message.getObjectProperty("count"));
            assertEquals("order", message.getJMSType());
            assertArrayEquals(correlationId, message.getJMSCorrelationIDAsBytes());
        }
        assertEquals(List.of(), sent());
    }

    @Test
    void shouldEnlistACachedConsumerWhicheverConnectionThePoolReturns() throws Exception {
        outside.createProducer().send(queue, "1").send(queue, "2");
        try (JMSContext context = server.pool(2).createContext()) {
            JMSConsumer consumer = context.createConsumer(queue);
            for (String expected : List.of("1", "2")) {
                transactions.begin();
                assertEquals(expected, next(consumer));
                transactions.rollback();
                transactions.begin();
                assertEquals(expected, next(consumer));
                transactions.commit();
            }
        }
        assertEquals(List.of(), sent());
    }

    @Test
    void shouldKeepADurableSubscriberAndItsClientIdAcrossTransactions() throws Exception {
        EponaManagedConnectionFactory named = server.newFactory();
        named.setClientId("shop");
        try (JMSContext context =
                server.pool(named, TransactionSupportLevel.XATransaction).createContext()) {
            JMSConsumer consumer = context.createDurableConsumer(context.createTopic("news"), "all");
            outside.createProducer().send(outside.createTopic("news"), "1");
            transactions.begin();
            assertEquals("1", next(consumer));
            transactions.rollback();

            assertEquals("1", next(consumer));
        }
    }

    @Test
    void shouldRejectAConsumerThatASuspendedTransactionUses() throws Exception {
        transactions.begin();
        try (JMSContext context = server.pool(2).createContext()) {
            JMSConsumer consumer = context.createConsumer(queue);
            Transaction outer = transactions.suspend();

            assertThrows(IllegalStateRuntimeException.class, consumer::receiveNoWait);

            transactions.resume(outer);
            assertNull(consumer.receiveNoWait());
        } finally {
            transactions.rollback();
        }
    }

    @Test
    void shouldKeepATemporaryQueueAsLongAsItsConnectionWhileOthersUseThePool() throws Exception {
        Queue replies;
        try (Connection connection = factory.createConnection()) {
            connection.start();
            transactions.begin();
            try (Session session = connection.createSession()) {
                replies = session.createTemporaryQueue();
            }
            transactions.commit();
            try (JMSContext other = factory.createContext()) {
                other.createProducer().send(replies, "reply");
                assertThrows(InvalidDestinationRuntimeException.class, () -> other.createConsumer(replies));
            }

            for (boolean isCommitted : new boolean[] {false, true}) {
                transactions.begin();
                try (Session session = connection.createSession()) {
                    assertEquals(
                            "reply",
                            session.createConsumer(replies).receive(TIMEOUT_MS).getBody(String.class));
                    session.createProducer(queue).send(session.createTextMessage("committed=" + isCommitted));
                }
                if (isCommitted) {
                    transactions.commit();
                } else {
                    transactions.rollback();
                }
            }
        }
        send("next");

        assertEquals(List.of("committed=true", "next"), sent());
        assertThrows(
                InvalidDestinationRuntimeException.class,
                () -> outside.createProducer().send(replies, "late"));
    }

    @Test
    void shouldDeleteTheTemporaryQueueOfAConnectionThatWasNeverClosed() throws Exception {
        Queue replies = leakTemporaryQueue();
        long deadlineNs = System.nanoTime() + Duration.ofMillis(TIMEOUT_MS).toNanos();

        assertThrows(InvalidDestinationRuntimeException.class, () -> {
            while (System.nanoTime() < deadlineNs) {
                System.gc();
                factory.createContext().close();
                outside.createProducer().send(replies, "reply");
            }
        });
    }

    private Queue leakTemporaryQueue() throws JMSException {
        try (Session session = factory.createConnection().createSession()) {
            return session.createTemporaryQueue();
        }
    }

    @Test
    void shouldEnlistAnXaSessionOnceEvenIfTheApplicationEnlistsItToo() throws Exception {
        for (String text : List.of("rolled back", "committed")) {
            transactions.begin();
            try (XAConnection connection = factory.createXAConnection()) {
                XASession session = connection.createXASession();
                assertTrue(transactions.getTransaction().enlistResource(session.getXAResource()));
                session.getSession().createProducer(queue).send(session.createTextMessage(text));
                assertEquals(1, server.branches());
            }
            if (text.equals("committed")) {
                transactions.commit();
            } else {
                transactions.rollback();
            }
        }
        assertEquals(List.of("committed"), sent());
    }

    @Test
    void shouldWorkWithoutAServerThroughTheDefaultConnectionManager() throws Exception {
        EponaManagedConnectionFactory managed = new EponaManagedConnectionFactory();
        managed.setUrl(broker.uri());
        managed.setClientId("only one at a time");
        ConnectionFactory unmanaged = (ConnectionFactory) managed.createConnectionFactory();

        try (JMSContext context = unmanaged.createContext()) {
            context.createProducer().send(queue, "1");
        }
        try (JMSContext context = unmanaged.createContext()) {
            assertEquals("1", next(context.createConsumer(queue)));
        }
        JMSRuntimeException rejection =
                assertThrows(JMSRuntimeException.class, () -> unmanaged.createContext(JMSContext.SESSION_TRANSACTED));
        assertTrue(rejection.getMessage().contains("EponaConnectionFactory"), rejection::getMessage);
    }
}
