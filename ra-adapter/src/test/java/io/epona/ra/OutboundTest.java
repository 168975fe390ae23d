package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.matrix.Eventually;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.IllegalStateException;
import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ManagedConnection;
import jakarta.resource.spi.TransactionSupport.TransactionSupportLevel;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Set;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An application's connections through a server's pool of size one. */
class OutboundTest {
    private static final int TIMEOUT_MS = 20_000;

    private LocalBroker broker;
    private FakeApplicationServer server;

    @BeforeEach
    void start() throws Exception {
        broker = LocalBroker.inMemory(Ports.next());
        server = FakeApplicationServer.start(broker.uri());
    }

    @AfterEach
    void stop() {
        server.close();
        broker.close();
    }

    private String receive(String queue) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            return context.createConsumer(context.createQueue(queue)).receiveBody(String.class, TIMEOUT_MS);
        }
    }

    private boolean isEmpty(String queue) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            return !context.createBrowser(context.createQueue(queue))
                    .getEnumeration()
                    .hasMoreElements();
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    private static void send(ServerConnectionFactory factory, String queue, String text) throws JMSException {
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            session.createProducer(session.createQueue(queue)).send(session.createTextMessage(text));
        }
    }

    @Test
    void shouldSendAtOnceWithoutATransaction() throws Exception {
        send(server.pool(), "out", "1");

        assertEquals("1", receive("out"));
    }

    @Test
    void shouldSendWhenTheTransactionCommits() throws Exception {
        ServerConnectionFactory factory = server.pool();
        server.transactions().begin();
        send(factory, "out", "1");
        send(factory, "out", "2");
        assertTrue(isEmpty("out"));

        server.transactions().commit();

        assertEquals("1", receive("out"));
        assertEquals("2", receive("out"));
    }

    @Test
    void shouldUndoReceivesAndSendsOnRollback() throws Exception {
        ServerConnectionFactory factory = server.pool();
        send(factory, "in", "order");
        server.transactions().begin();
        try (JMSContext context = factory.createContext()) {
            assertTrue(context.getTransacted());
            Queue in = context.createQueue("in");
            assertEquals("order", context.createConsumer(in).receiveBody(String.class, TIMEOUT_MS));
            context.createProducer().send(context.createQueue("out"), "answer");
        }

        server.transactions().rollback();

        assertEquals("order", receive("in"));
        assertTrue(isEmpty("out"));
    }

    @Test
    void shouldTakePartInTransactionsWithoutXa() throws Exception {
        ServerConnectionFactory factory = server.pool(server.newFactory(), TransactionSupportLevel.LocalTransaction);
        server.transactions().begin();
        send(factory, "out", "lost");
        server.transactions().rollback();
        server.transactions().begin();
        send(factory, "out", "kept");
        assertTrue(isEmpty("out"));

        server.transactions().commit();

        assertEquals("kept", receive("out"));
        assertTrue(isEmpty("out"));
    }

    @Test
    void shouldRejectMethodsThatAreForbiddenInAServer() throws Exception {
        try (Connection connection = server.pool().createConnection();
                Session session = connection.createSession()) {
            MessageConsumer consumer = session.createConsumer(session.createQueue("in"));

            assertThrows(IllegalStateException.class, connection::createSession);
            assertThrows(IllegalStateException.class, connection::stop);
            assertThrows(IllegalStateException.class, () -> connection.setClientID("a"));
            assertThrows(IllegalStateException.class, () -> connection.setExceptionListener(e -> {}));
            assertThrows(IllegalStateException.class, () -> consumer.setMessageListener(m -> {}));
            assertThrows(IllegalStateException.class, session::commit);
            assertThrows(IllegalStateException.class, session::rollback);
        }
    }

    @Test
    void shouldIgnoreRecoverOutsideATransactionAndRejectItInside() throws Exception {
        ServerConnectionFactory factory = server.pool();
        send(factory, "in", "1");
        send(factory, "in", "2");
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession()) {
            connection.start();
            MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
            assertEquals("1", consumer.receive(TIMEOUT_MS).getBody(String.class));

            session.recover();

            assertEquals("2", consumer.receive(TIMEOUT_MS).getBody(String.class));
        }
        server.transactions().begin();
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession()) {
            assertThrows(IllegalStateException.class, session::recover);
        } finally {
            server.transactions().rollback();
        }
    }

    @Test
    void shouldReportTheRequestedModeAndRejectAnInvalidOne() throws Exception {
        ServerConnectionFactory factory = server.pool();

        assertThrows(JMSRuntimeException.class, () -> factory.createContext(-1));
        try (JMSContext context = factory.createContext(JMSContext.DUPS_OK_ACKNOWLEDGE)) {
            assertEquals(JMSContext.DUPS_OK_ACKNOWLEDGE, context.getSessionMode());
            assertThrows(IllegalStateRuntimeException.class, context::commit);
        }
        try (Connection connection = factory.createConnection()) {
            assertThrows(JMSException.class, () -> connection.createSession(false, 4));
            assertEquals(
                    Session.AUTO_ACKNOWLEDGE, connection.createSession(true, -1).getAcknowledgeMode());
        }
    }

    @Test
    void shouldRejectForbiddenMethodsOfTheSimplifiedApi() throws Exception {
        try (JMSContext context = server.pool().createContext()) {
            JMSProducer producer = context.createProducer();

            assertSame(producer, producer.setPriority(5));
            assertThrows(IllegalStateRuntimeException.class, () -> context.createContext(JMSContext.AUTO_ACKNOWLEDGE));
            assertThrows(IllegalStateRuntimeException.class, context::stop);
            assertThrows(IllegalStateRuntimeException.class, () -> producer.setAsync(null));
        }
    }

    @Test
    void shouldLeaveNothingOpenOnThePooledConnection() throws Exception {
        ServerConnectionFactory factory = server.pool();
        JMSContext context = factory.createContext();
        JMSProducer producer = context.createProducer();
        Queue temporary = context.createTemporaryQueue();
        context.createConsumer(context.createQueue("in"));
        context.close();

        send(factory, "in", "1");

        assertEquals("1", receive("in"));
        assertThrows(IllegalStateRuntimeException.class, () -> producer.send(temporary, "late"));
        try (JMSContext next = factory.createContext()) {
            assertThrows(RuntimeException.class, () -> next.createConsumer(temporary));
        }
    }

    @Test
    void shouldLeaveMessagesToOthersUntilTheApplicationStartsItsConnection() throws Exception {
        ServerConnectionFactory factory = server.pool();
        assertTrue(isEmpty("in"));
        try (JMSContext former = factory.createContext()) {
            assertNull(former.createConsumer(former.createQueue("in")).receiveNoWait());
        }
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession()) {
            MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
            try (JMSContext other = new EponaConnectionFactory(broker.uri()).createContext()) {
                Queue queue = other.createQueue("in");
                JMSConsumer others = other.createConsumer(queue);
                other.createProducer().send(queue, "1").send(queue, "2");
                assertEquals("1", others.receiveBody(String.class, TIMEOUT_MS));
                assertEquals("2", others.receiveBody(String.class, TIMEOUT_MS));
            }

            connection.start();

            try (JMSContext other = new EponaConnectionFactory(broker.uri()).createContext()) {
                other.createProducer().send(other.createQueue("in"), "3");
            }
            assertEquals("3", consumer.receive(TIMEOUT_MS).getBody(String.class));
        }
    }

    @Test
    void shouldCloseLeakedConnectionsAndRejectNewOnesAfterStop() throws Exception {
        EponaManagedConnectionFactory managed = server.newFactory();
        ManagedConnection forgotten = managed.createManagedConnection(null, null);

        server.adapter().stop();

        assertThrows(ResourceException.class, forgotten.getLocalTransaction()::begin);
        assertThrows(ResourceException.class, () -> managed.createManagedConnection(null, null));
    }

    @Test
    void shouldReplaceAConnectionThatDidNotSurviveTheBrokersRestart() throws Exception {
        String uri = broker.uri();
        EponaManagedConnectionFactory managed = server.newFactory();
        managed.setUrl(uri + "?resumeTimeoutMs=1&resumeForever=0");
        ServerConnectionFactory factory = server.pool(managed, TransactionSupportLevel.XATransaction);
        send(factory, "out", "before");
        int port = Integer.parseInt(uri.substring(uri.lastIndexOf(':') + 1));
        broker.close();
        assertThrows(JMSException.class, () -> send(factory, "out", "meanwhile"));

        broker = LocalBroker.inMemory(port);

        send(factory, "out", "after");
        assertEquals("after", receive("out"));
    }

    @Test
    void shouldUseAdministeredObjectsAsDestinationAndReplyTo() throws Exception {
        AdministeredQueue orders = new AdministeredQueue();
        orders.setName("orders");
        AdministeredTopic replies = new AdministeredTopic();
        replies.setName("answers");

        try (JMSContext context = server.pool().createContext()) {
            JMSConsumer consumer = context.createConsumer(orders);
            assertNull(consumer.receiveNoWait());
            context.createProducer().setJMSReplyTo(replies).send(orders, "1");
            Message order = consumer.receive(TIMEOUT_MS);
            assertNotNull(order);
            assertEquals(replies, order.getJMSReplyTo());
            assertEquals(order.getJMSReplyTo(), replies);
            assertEquals(Set.of(order.getJMSReplyTo()), Set.of(replies));
            assertNotEquals(order.getJMSReplyTo(), orders);
            assertFalse(context.getTransacted());
        }
    }

    @Test
    void shouldLeaveTheClientIdToTheApplicationWhenTheServerRecovers() throws Exception {
        EponaManagedConnectionFactory named = server.newFactory();
        named.setClientId("shop");
        EponaManagedConnectionFactory namedByUri = server.newFactory();
        namedByUri.setUrl(broker.uri() + "?clientId=till&sendTimeoutMs=1000");
        for (EponaManagedConnectionFactory managed : List.of(named, namedByUri)) {
            ManagedConnection before = managed.createManagedConnection(null, null);
            try (JMSContext context =
                    server.pool(managed, TransactionSupportLevel.XATransaction).createContext()) {
                context.createDurableConsumer(context.createTopic("orders"), "all")
                        .close();
                ManagedConnection meanwhile = managed.createManagedConnection(null, null);

                assertEquals(0, meanwhile.getXAResource().recover(XAResource.TMSTARTRSCAN).length);

                meanwhile.destroy();
            }
            before.destroy();
        }
    }

    @Test
    void shouldFreeTheClientIdOnceTheConnectionIsBackInThePool() throws Exception {
        EponaManagedConnectionFactory named = server.newFactory();
        named.setClientId("shop");
        ServerConnectionFactory factory = server.pool(named, TransactionSupportLevel.XATransaction);
        EponaConnectionFactory other = new EponaConnectionFactory(broker.uri() + "?clientId=shop");

        send(factory, "out", "1");
        other.createConnection().close();
        server.transactions().begin();
        send(factory, "out", "2");
        server.transactions().commit();
        try (Connection holder = other.createConnection()) {
            holder.start();
            assertThrows(InvalidClientIDException.class, () -> send(factory, "out", "rejected"));
        }
        send(factory, "out", "3");

        assertEquals(List.of("1", "2", "3"), List.of(receive("out"), receive("out"), receive("out")));
    }

    @Test
    @Extended
    void shouldNotKeepTheClassLoaderOfTheFirstUser() throws Exception {
        send(server.pool(), "out", "starts the shared threads");
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        thread.setContextClassLoader(new URLClassLoader(new URL[0], own));
        WeakReference<ClassLoader> application = new WeakReference<>(thread.getContextClassLoader());
        ManagedConnection pooled;
        try {
            pooled = server.newFactory().createManagedConnection(null, null);
        } finally {
            thread.setContextClassLoader(own);
        }

        Eventually.await(
                "the collection of the class loader",
                () -> {
                    System.gc();
                    return application.refersTo(null);
                },
                isCollected -> isCollected);
        pooled.destroy();
    }
}
