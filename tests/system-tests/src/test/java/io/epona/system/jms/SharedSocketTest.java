package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connections of a process share a socket and the threads of their listeners, and do not notice. */
@Extended
class SharedSocketTest extends JmsTest {
    private static final int CONNECTIONS = 20;

    private final List<Connection> connections = new ArrayList<>();
    private FrameProxy proxy;

    @BeforeEach
    void openProxy() throws Exception {
        proxy = new FrameProxy(URI.create(uri()).getPort());
    }

    @AfterEach
    void close() throws Exception {
        for (Connection connection : connections) {
            connection.close();
        }
        proxy.close();
    }

    private Connection connect(String clientId, String options) throws JMSException {
        Connection connection = new EponaConnectionFactory(proxy.uri() + options).createConnection();
        connections.add(connection);
        if (clientId != null) {
            connection.setClientID(clientId);
        }
        connection.start();
        return connection;
    }

    private static String exchange(Connection connection, String queueName) throws JMSException {
        try (Session session = connection.createSession()) {
            Queue queue = session.createQueue(queueName);
            session.createProducer(queue).send(session.createTextMessage(queueName));
            TextMessage received = (TextMessage) session.createConsumer(queue).receive(TIMEOUT_MS);
            assertNotNull(received, queueName);
            return received.getText();
        }
    }

    @Test
    void shouldShareOneSocket() throws Exception {
        for (int i = 0; i < CONNECTIONS; i++) {
            connect(null, "");
        }

        for (int i = 0; i < CONNECTIONS; i++) {
            assertEquals("q" + i, exchange(connections.get(i), "q" + i));
        }

        assertEquals(1, proxy.socketCount());
    }

    @Test
    void shouldUseANewSocketAfterEachBrokerRestart() throws Exception {
        // A client waiting on a dead socket would wait beyond this test's timeout.
        String patient = "?connectTimeoutMs=600000&heartbeatMs=600000";
        for (int i = 0; i < CONNECTIONS; i++) {
            connections.add(new EponaConnectionFactory(uri() + patient).createConnection());
            connections.get(i).start();
        }

        for (int restart = 0; restart < 5; restart++) {
            restartBroker();
            for (int i = 0; i < CONNECTIONS; i++) {
                assertEquals("q" + i, exchange(connections.get(i), "q" + i));
            }
        }
    }

    @Test
    void shouldUseAConnectionCreatedBeforeOthersWereUsed() throws Exception {
        String patient = "?connectTimeoutMs=600000";
        connect(null, patient);
        Connection early = new EponaConnectionFactory(proxy.uri() + patient).createConnection();
        connections.add(early);
        connect(null, patient);

        FutureTask<Object> start = new FutureTask<>(() -> {
            early.start();
            return null;
        });
        new Thread(start).start();

        start.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Test
    void shouldOpenTheConfiguredNumberOfSockets() throws Exception {
        for (int i = 0; i < 6; i++) {
            assertEquals("q", exchange(connect(null, "?connectionsPerSocket=2"), "q"));
        }

        assertEquals(3, proxy.socketCount());
    }

    @Test
    void shouldNotAffectOtherConnectionsWhenOneIsRejected() throws Exception {
        Connection first = connect("alice", "");

        for (int i = 0; i < 3; i++) {
            assertThrows(InvalidClientIDException.class, () -> connect("alice", ""));
            assertEquals("q", exchange(first, "q"));
        }

        assertEquals("r", exchange(connect("bob", ""), "r"));
        assertEquals(1, proxy.socketCount());
    }

    @Test
    void shouldResumeAllConnectionsOfASocket() throws Exception {
        int messageCount = 200;
        ExecutorService producers = Executors.newFixedThreadPool(CONNECTIONS);
        try {
            List<Future<?>> sending = new ArrayList<>();
            Semaphore sent = new Semaphore(0);
            for (int i = 0; i < CONNECTIONS; i++) {
                int producer = i;
                Session session = connect(null, "").createSession();
                MessageProducer to = session.createProducer(session.createQueue("all"));
                sending.add(producers.submit(() -> {
                    for (int number = 0; number < messageCount; number++) {
                        to.send(session.createTextMessage(producer + ":" + number));
                        sent.release();
                    }
                    return null;
                }));
            }
            for (int cuts = 0; cuts < 5; cuts++) {
                assertTrue(sent.tryAcquire(CONNECTIONS * messageCount / 8, 60, TimeUnit.SECONDS));
                proxy.cut();
            }
            for (Future<?> each : sending) {
                each.get(60, TimeUnit.SECONDS);
            }
        } finally {
            producers.shutdownNow();
        }

        int[] next = new int[CONNECTIONS];
        try (Session session = connect(null, "").createSession()) {
            var consumer = session.createConsumer(session.createQueue("all"));
            for (int i = 0; i < CONNECTIONS * messageCount; i++) {
                String[] text =
                        ((TextMessage) consumer.receive(TIMEOUT_MS)).getText().split(":");
                assertEquals(next[Integer.parseInt(text[0])]++, Integer.parseInt(text[1]), "once and in order");
            }
            assertEquals(null, consumer.receiveNoWait());
        }
    }

    @Test
    void shouldCallListenersThatWaitForEachOther() throws Exception {
        CyclicBarrier barrier = new CyclicBarrier(CONNECTIONS);
        Semaphore passed = new Semaphore(0);
        for (int i = 0; i < CONNECTIONS; i++) {
            Session session = connect(null, "").createSession();
            session.createConsumer(session.createQueue("q" + i)).setMessageListener(_ -> {
                try {
                    barrier.await(30, TimeUnit.SECONDS);
                    passed.release();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
        }
        try (Session session = connect(null, "").createSession()) {
            MessageProducer producer = session.createProducer(null);
            for (int round = 0; round < 3; round++) {
                for (int i = 0; i < CONNECTIONS; i++) {
                    producer.send(session.createQueue("q" + i), session.createMessage());
                }
                assertTrue(passed.tryAcquire(CONNECTIONS, 30, TimeUnit.SECONDS), "a listener was not called");
            }
        }
    }
}
