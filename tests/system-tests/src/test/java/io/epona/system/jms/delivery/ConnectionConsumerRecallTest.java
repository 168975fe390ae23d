package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.system.jms.JmsTest;
import io.epona.system.jms.TestServerSessionPool;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import java.net.URI;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recalls and crashes of connection consumers. */
@Extended
class ConnectionConsumerRecallTest extends JmsTest {
    private final BlockingQueue<Message> heard = new LinkedBlockingQueue<>();

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).resumeGraceMs(100);
    }

    private static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(400));
    }

    @Test
    void shouldNotPassAMessageBackAndForthBetweenSlowPools() throws Exception {
        try (Connection connection = connect();
                TestServerSessionPool pool = pool(connection, Session.AUTO_ACKNOWLEDGE, 2)) {
            Session session = connection.createSession();
            Queue queue = session.createQueue("jobs");
            ServerSessionPool slow = () -> {
                pause();
                return pool.getServerSession();
            };
            connection.createConnectionConsumer(queue, null, slow, 1);
            connection.createConnectionConsumer(queue, null, slow, 1);

            session.createProducer(queue).send(session.createMessage());

            assertNotNull(heard.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotCountEachCrashAgainstTheNextMessage(int sessionCount) throws Exception {
        try (Connection connection = connect()) {
            Session session = connection.createSession();
            Queue queue = session.createQueue("jobs");
            session.createProducer(queue).send(session.createTextMessage("poison"));
            session.createProducer(queue).send(session.createTextMessage("healthy"));

            // If several sessions were in work, the first three crashes count against none of them.
            for (int i = 0; i < (sessionCount == 1 ? 3 : 5); i++) {
                crash(queue, sessionCount);
            }

            MessageConsumer consumer = session.createConsumer(queue);
            assertEquals(4, consumer.receive(TIMEOUT_MS).getIntProperty("JMSXDeliveryCount"));
            int count = consumer.receive(TIMEOUT_MS).getIntProperty("JMSXDeliveryCount");
            assertTrue(count <= 1 + sessionCount, "count=" + count);
        }
    }

    /** Loses a connection whose sessions each have one message in work. */
    private void crash(Queue queue, int sessionCount) throws Exception {
        Semaphore idle = new Semaphore(sessionCount);
        CountDownLatch failed = new CountDownLatch(1);
        heard.clear();
        try (FrameProxy proxy = new FrameProxy(URI.create(uri()).getPort());
                Connection connection = new EponaConnectionFactory(proxy.uri() + "?resumeForever=0&resumeTimeoutMs=50")
                        .createConnection();
                TestServerSessionPool pool = pool(connection, Session.CLIENT_ACKNOWLEDGE, sessionCount)) {
            ServerSessionPool busy = () -> {
                idle.acquireUninterruptibly();
                return pool.getServerSession();
            };
            connection.setExceptionListener(_ -> failed.countDown());
            connection.createConnectionConsumer(queue, null, busy, 1);
            connection.start();
            assertNotNull(heard.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            pause();
            proxy.leadTo(Ports.next());
            proxy.cut();
            assertTrue(failed.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        } finally {
            idle.release();
        }
    }

    private TestServerSessionPool pool(Connection connection, int mode, int count) throws JMSException {
        Session[] sessions = new Session[count];
        for (int i = 0; i < count; i++) {
            sessions[i] = connection.createSession(mode);
            sessions[i].setMessageListener(heard::add);
        }
        return new TestServerSessionPool(sessions);
    }
}
