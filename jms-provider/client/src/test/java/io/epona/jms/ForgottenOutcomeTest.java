package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.CommitDecoder;
import io.epona.protocol.wire.RecoverDecoder;
import io.epona.protocol.wire.SendDecoder;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client never reports success, or a rollback, for work whose outcome it cannot know. */
class ForgottenOutcomeTest implements CompletionListener {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final String UNKNOWN = ErrorCode.OUTCOME_UNKNOWN.label();

    private final FakeBroker broker = new FakeBroker();
    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private Connection connection;

    private Session open(int mode, String options) throws JMSException {
        connection = new EponaConnectionFactory(broker.uri(options)).createConnection();
        return connection.createSession(mode);
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        broker.close();
    }

    @Override
    public void onCompletion(Message message) {
        outcomes.add("sent");
    }

    @Override
    public void onException(Message message, Exception exception) {
        outcomes.add(((JMSException) exception).getErrorCode());
    }

    @Test
    void shouldReportSendsBeforeTheOldestRememberedRejectionAsUnknown() throws JMSException {
        Session session = open(Session.AUTO_ACKNOWLEDGE, "clientId=c");
        MessageProducer producer = session.createProducer(ORDERS);
        broker.ignore(SendDecoder.TEMPLATE_ID);
        for (int i = 0; i < 4; i++) {
            producer.send(session.createMessage(), this);
        }
        broker.awaitCount("Send", 4);
        broker.session = new FakeBroker.SessionState(4, 1_000_000, Map.of(3L, ErrorCode.RESOURCES_EXHAUSTED), 2);

        broker.cut();

        Await.await(() -> outcomes.size() == 4, "four outcomes");
        assertEquals(List.of(UNKNOWN, UNKNOWN, "EPONA-2004", "sent"), outcomes);
        broker.await("ResumeComplete");
        assertEquals(List.of(), broker.starting("Send"));
    }

    @Test
    void shouldReportAForgottenCommitAsUnknownUntilARollback() throws Exception {
        Session session = open(Session.SESSION_TRANSACTED, "clientId=c");
        CompletableFuture<Object> commit = startPendingCommit(session);
        broker.session = new FakeBroker.SessionState(1, 1_000_000, Map.of(), 1);

        broker.cut();

        assertEquals(
                UNKNOWN,
                assertThrows(JMSException.class, () -> Await.result(commit)).getErrorCode());
        assertEquals(UNKNOWN, assertThrows(JMSException.class, session::commit).getErrorCode());
        session.rollback();
        session.commit();
    }

    @Test
    void shouldReportARejectedCommitEvenIfTheRecoverTimesOut() throws Exception {
        Session session = open(Session.SESSION_TRANSACTED, "requestTimeoutMs=2000");
        broker.defer(RecoverDecoder.TEMPLATE_ID);
        CompletableFuture<Object> commit = startPendingCommit(session);

        broker.peer().sendRejected(1, 1, ErrorCode.RESOURCES_EXHAUSTED);

        assertThrows(TransactionRolledBackException.class, () -> Await.result(commit));
        broker.respondToDeferred();
    }

    private CompletableFuture<Object> startPendingCommit(Session session) throws JMSException {
        broker.ignore(CommitDecoder.TEMPLATE_ID);
        session.createProducer(ORDERS).send(session.createMessage());
        CompletableFuture<Object> commit = Await.start(() -> {
            session.commit();
            return null;
        });
        broker.awaitCount("Commit", 1);
        return commit;
    }
}
