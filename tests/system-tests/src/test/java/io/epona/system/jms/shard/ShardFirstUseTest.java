package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.ServerSession;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A session first uses a shard, and so opens its part there, while the map changes or the link resumes. */
class ShardFirstUseTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final MoveOptions BOUNDED = new MoveOptions(Duration.ofMillis(TIMEOUT_MS), false, _ -> {});

    private final List<Exception> failures = new CopyOnWriteArrayList<>();
    private FrameProxy proxy;

    @BeforeEach
    void addShard() throws Exception {
        proxy = new FrameProxy(port(2));
        admin.shards().add(proxy.uri(), BOUNDED);
        place("queue://orders", 2);
    }

    @AfterEach
    void closeProxy() throws Exception {
        proxy.close();
    }

    @Test
    void shouldRouteAnAsynchronousSendByTheMapThatItsShardHasConfirmed() throws Exception {
        // Without a permit, the send has to wait until the shard has opened the session.
        proxy.rule((_, template, frame) -> {
            if (template == WelcomeDecoder.TEMPLATE_ID) {
                frame.put(
                        Protocol.LENGTH_PREFIX + Protocol.HEADER_LENGTH + WelcomeDecoder.sessionPermitsEncodingOffset(),
                        (byte) 0);
            }
            return frame.limit();
        });
        Session session = connect(uri(0) + "?connectionsPerSocket=1").createSession(Session.SESSION_TRANSACTED);
        CompletionListener listener = new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                // The commit reports the outcome.
            }

            @Override
            public void onException(Message message, Exception failure) {
                failures.add(failure);
            }
        };
        BackgroundCall send;
        try (HeldFrame held = new HeldFrame(proxy, SessionOpenedDecoder.TEMPLATE_ID)) {
            send = new BackgroundCall(
                    () -> session.createProducer(ORDERS).send(session.createTextMessage("m"), listener));
            held.await();
            admin.shards().move("queue://orders", List.of(1), false, BOUNDED);
        }
        send.join();
        session.commit();

        assertEquals(List.of(), failures);
        assertEquals(List.of(0L, 1L, 0L), backlogs());
    }

    @Test
    void shouldLoadNewServerSessionsWhileAnotherSessionIsResuming() throws Exception {
        Connection connection = connect(uri(0) + "?connectionsPerSocket=1&reportWarnings=1");
        connection.stop();
        connection.setExceptionListener(failures::add);
        sendToGroups(connection.createSession(), ORDERS, "m");
        AtomicInteger received = new AtomicInteger();
        connection.createConnectionConsumer(ORDERS, null, () -> serverSession(connection, received), 1);
        // Each socket's first session never learns that it has resumed.
        Set<Thread> sockets = ConcurrentHashMap.newKeySet();
        AtomicInteger resumed = new AtomicInteger();
        proxy.rule((_, template, frame) -> {
            if (template == SessionOpenedDecoder.TEMPLATE_ID && sockets.add(Thread.currentThread())) {
                frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
            } else if (template == SessionOpenedDecoder.TEMPLATE_ID) {
                resumed.incrementAndGet();
            }
            return frame.limit();
        });
        proxy.cut();
        await(() -> resumed.get() > 0, "connection consumer has resumed");

        connection.start();

        await(() -> received.get() == GROUPS || !failures.isEmpty(), "all messages are delivered");
        assertEquals(List.of(), failures);
        // The last acknowledgements need the proxy.
        connection.close();
    }

    private static ServerSession serverSession(Connection connection, AtomicInteger received) throws JMSException {
        Session session = connection.createSession();
        session.setMessageListener(_ -> received.incrementAndGet());
        return new ServerSession() {
            @Override
            public Session getSession() {
                return session;
            }

            @Override
            public void start() {
                session.run();
            }
        };
    }
}
