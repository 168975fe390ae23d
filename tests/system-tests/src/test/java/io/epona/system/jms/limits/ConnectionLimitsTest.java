package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.Budgets;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.Durability;
import io.epona.system.jms.JmsTest;
import io.epona.system.proxy.SlowLink;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.net.URI;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The limits on the sessions and consumers of a connection refuse only the call that exceeds them. */
@Extended
class ConnectionLimitsTest extends JmsTest {
    private static final int LIMIT = CoreSettings.MAX_PER_CONNECTION;
    private static final long TIMEOUT_MS = 30_000;
    private static final Queue QUEUE = new EponaQueue("orders");

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return builder.dataDirectory(directory)
                .journal(journal -> journal.segmentLength(8 * 1024 * 1024))
                .durability(Durability.OS)
                .budgets(Budgets.ofProcess().withHeap(128 * 1024 * 1024));
    }

    private static void assertRefused(String text, Executable call) {
        ResourceAllocationException refusal = assertThrows(ResourceAllocationException.class, call);
        assertTrue(refusal.getMessage().contains(text), refusal::getMessage);
    }

    private static void assertWorks(Session session) throws JMSException {
        session.createProducer(session.createQueue("other")).send(session.createMessage());
    }

    private static void fill(Session session, int count) throws JMSException {
        MessageProducer producer = session.createProducer(QUEUE);
        for (int i = 0; i < count; i++) {
            producer.send(session.createMessage());
        }
        session.commit();
    }

    /** Receives as a {@code JmsTemplate} does. */
    private static void poll(Session session, int count) throws JMSException {
        for (int i = 0; i < count; i++) {
            try (MessageConsumer consumer = session.createConsumer(QUEUE)) {
                assertNotNull(consumer.receive(TIMEOUT_MS));
            }
        }
    }

    /** The permits that the broker grants arrive after the client's last request, and stay unused. */
    @Test
    void shouldAdmitAllSessionsUpToTheLimitAtOnce() throws Exception {
        try (SlowLink link = new SlowLink(URI.create(uri()).getPort(), 50_000);
                Connection connection =
                        new EponaConnectionFactory("epona://127.0.0.1:" + link.port()).createConnection();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Session> open = connection::createSession;

            List<Future<Session>> opened = threads.invokeAll(Collections.nCopies(LIMIT, open));

            assertEquals(
                    0,
                    opened.stream()
                            .filter(each -> each.state() == Future.State.FAILED)
                            .count());
        }
    }

    /** On a slow link, the client waits for an open while permits for further ones are on their way to it. */
    @Test
    void shouldRefuseOneSessionTooMany() throws Exception {
        try (SlowLink link = new SlowLink(URI.create(uri()).getPort(), 1_000_000);
                Connection connection =
                        new EponaConnectionFactory("epona://127.0.0.1:" + link.port()).createConnection()) {
            Session first = connection.createSession();
            for (int i = 1; i < LIMIT; i++) {
                connection.createSession();
            }

            assertRefused("too many sessions", () -> assertWorks(connection.createSession()));

            assertWorks(first);
            first.close();
            assertWorks(connection.createSession());
        }
    }

    @Test
    void shouldRefuseOneConsumerTooMany() throws Exception {
        try (Connection connection = connect()) {
            Session session = connection.createSession();
            MessageConsumer first = session.createConsumer(QUEUE);
            for (int i = 1; i < LIMIT; i++) {
                session.createConsumer(QUEUE);
            }

            assertRefused("too many consumers", () -> session.createConsumer(QUEUE));

            assertWorks(session);
            first.close();
            session.createConsumer(QUEUE);
        }
    }

    @Test
    void shouldRollBackAndCommitTheMessagesOfMoreClosedConsumersAcrossARestart() throws Exception {
        try (Connection connection = connect()) {
            connection.start();
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            fill(session, LIMIT + 2);
            poll(session, LIMIT + 1);
            session.rollback();
            poll(session, LIMIT + 1);

            restartBroker();

            poll(session, 1);
            session.commit();
            assertFalse(session.createBrowser(QUEUE).getEnumeration().hasMoreElements());
        }
    }

    @Test
    @Full
    void shouldRefuseTheConsumerThatACommitCouldNotName() throws Exception {
        try (Connection connection = connect()) {
            connection.start();
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            fill(session, CoreSettings.MAX_CONSUMERS_PER_SESSION + 1);
            poll(session, CoreSettings.MAX_CONSUMERS_PER_SESSION);

            assertRefused("commit or acknowledge sooner", () -> session.createConsumer(QUEUE));

            session.commit();
            assertEquals(
                    1,
                    Collections.list((Enumeration<?>)
                                    session.createBrowser(QUEUE).getEnumeration())
                            .size());
        }
    }
}
