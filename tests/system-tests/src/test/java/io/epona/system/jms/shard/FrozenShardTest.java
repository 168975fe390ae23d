package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shard 2 accepts sockets, but does not respond. No timeout of the clients would end a wait for it during a test. */
class FrozenShardTest extends ShardedJmsTest {
    private static final Queue LOCAL = new EponaQueue("local");
    private static final String PATIENT = "?connectTimeoutMs=600000&requestTimeoutMs=0&heartbeatMs=30000";

    private final CompletableFuture<Void> thaw = new CompletableFuture<>();
    private FrameProxy proxy;

    @BeforeEach
    void addShardBehindProxy() throws Exception {
        proxy = new FrameProxy(port(2));
        admin.shards().add(proxy.uri(), MoveOptions.DEFAULT);
    }

    @AfterEach
    void closeProxy() throws Exception {
        thaw.complete(null);
        proxy.close();
    }

    private void freeze() {
        proxy.rule((_, _, frame) -> {
            thaw.join();
            return frame.limit();
        });
    }

    private static Connection open(String uri) throws JMSException {
        return new EponaConnectionFactory(uri + PATIENT).createConnection(USER, Login.PASSWORD);
    }

    @Test
    void shouldNotDelayAConnectionPerMessage() throws Exception {
        freeze();

        new BackgroundCall(() -> {
                    for (int i = 0; i < 3; i++) {
                        try (Connection connection = open(uri(0))) {
                            useLocalQueue(connection);
                        }
                    }
                })
                .join();
    }

    @Test
    @Extended
    void shouldNotDelayAnEstablishedConnection() throws Exception {
        Connection connection = connect(uri(0) + PATIENT);
        useLocalQueue(connection);
        freeze();

        new BackgroundCall(() -> useLocalQueue(connection)).join();
    }

    private static void useLocalQueue(Connection connection) throws JMSException {
        connection.start();
        try (Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
            send(session, LOCAL, null, "m");
            session.commit();
            try (MessageConsumer consumer = session.createConsumer(LOCAL)) {
                assertEquals(List.of("m"), receive(consumer, 1));
                session.rollback();
                assertEquals(List.of("m"), receive(consumer, 1));
                session.commit();
                assertNull(consumer.receiveNoWait());
            }
        }
        connection.stop();
    }

    @Test
    @Extended
    void shouldClaimAClientIdOnASilentShardBeforeItIsGranted() throws Exception {
        try (Connection first = open(uri(0));
                Connection second = open(uri(2))) {
            BackgroundCall claim;
            try (HeldFrame hello = new HeldFrame(proxy, HelloDecoder.TEMPLATE_ID)) {
                claim = new BackgroundCall(() -> first.setClientID("unique"));
                hello.await();
                freeze();
                // This returns once the shard counts as silent.
                connect(uri(0) + PATIENT);
                assertFalse(claim.isDone());
                thaw.complete(null);
            }
            claim.join();

            assertThrows(InvalidClientIDException.class, () -> second.setClientID("unique"));
            useLocalQueue(first);
        }
    }
}
