package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.protocol.wire.OpenSessionDecoder;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an application can observe and do while its connection is being resumed. */
class DuringOutageTest {
    private final FakeBroker broker = new FakeBroker();
    private Connection connection;

    @BeforeEach
    void connect() throws JMSException {
        connection = new EponaXAConnectionFactory(broker.uri("resumeTimeoutMs=0")).createXAConnection();
        connection.start();
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        broker.close();
    }

    private void cut() {
        broker.defer(HelloDecoder.TEMPLATE_ID);
        broker.cut();
        broker.await("Hello resumed=1 clientId=");
    }

    @Test
    void shouldReportWhetherItIsConnected() throws Exception {
        assertTrue(EponaJms.isConnected(connection));
        cut();
        assertFalse(EponaJms.isConnected(connection));
        broker.respondToDeferred();
        Await.await(() -> EponaJms.isConnected(connection), "connected again");
        connection.close();
        assertFalse(EponaJms.isConnected(connection));
    }

    @Test
    void shouldCommitAnEmptyTransactionWithoutTheBroker() throws Exception {
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        cut();

        assertFalse(Await.result(Await.start(() -> {
            session.commit();
            return EponaJms.isConnected(connection);
        })));
    }

    @Test
    void shouldFailACommitThatAConcurrentCloseRollsBack() throws Exception {
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        session.createProducer(new EponaQueue("orders")).send(session.createMessage());
        cut();
        CompletableFuture<String> commit = Await.startBlocked(
                () -> assertThrows(JMSException.class, session::commit).getErrorCode());
        broker.ignore(OpenSessionDecoder.TEMPLATE_ID).respondToDeferred();
        broker.awaitCount("OpenSession", 1);
        CompletableFuture<Object> close = Await.startBlocked(() -> {
            session.close();
            return null;
        });

        broker.respondTo(OpenSessionDecoder.TEMPLATE_ID).cut();

        Await.result(close);
        assertEquals("EPONA-5002", Await.result(commit));
    }
}
