package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.wire.HelloDecoder;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Asynchronous sends during an outage return while there is buffer space, and are transmitted after the reconnect. */
class SendDuringOutageTest {
    private final FakeBroker broker = new FakeBroker();
    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private Connection connection;
    private Session session;
    private MessageProducer producer;

    private void open(int mode) throws JMSException {
        connection = new EponaConnectionFactory(broker.uri()).createConnection();
        session = connection.createSession(mode);
        producer = session.createProducer(new EponaQueue("orders"));
    }

    @AfterEach
    void close() throws Exception {
        broker.respondToDeferred();
        connection.close();
        broker.close();
    }

    private void cut() {
        broker.defer(HelloDecoder.TEMPLATE_ID);
        broker.cut();
        broker.await("Hello resumed=1 clientId=");
    }

    private void send(String text) throws JMSException {
        producer.send(session.createTextMessage(text), new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                outcomes.add(text);
            }

            @Override
            public void onException(Message message, Exception exception) {
                outcomes.add(exception.toString());
            }
        });
    }

    private void awaitOutcomes(String... expected) {
        Await.await(() -> outcomes.size() >= expected.length, List.of(expected) + " among " + outcomes);
        assertEquals(List.of(expected), outcomes);
    }

    @Test
    void shouldSendInOrderAfterReconnect() throws JMSException {
        open(Session.AUTO_ACKNOWLEDGE);
        cut();
        send("1");
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        send("2");
        producer.setDeliveryMode(DeliveryMode.PERSISTENT);
        send("3");
        assertEquals(List.of(), outcomes);

        broker.respondToDeferred();

        awaitOutcomes("1", "2", "3");
        assertEquals(
                List.of(
                        "Send session=1 transacted=0 sequence=1",
                        "Send session=1 transacted=0 sequence=2",
                        "Send session=1 transacted=0 sequence=3"),
                broker.starting("Send"));
    }

    @Test
    void shouldContinueATransaction() throws JMSException {
        open(Session.SESSION_TRANSACTED);
        send("1");
        cut();
        send("2");
        awaitOutcomes("1", "2");

        broker.respondToDeferred();
        session.commit();

        assertEquals(
                List.of(
                        "Send session=1 transacted=1 sequence=1",
                        "Send session=1 transacted=1 sequence=2",
                        "Commit session=1 sequence=1 sendCount=2 ranges="),
                broker.starting("Send", "Commit"));
    }

    @Test
    void shouldWaitForReconnectWhenTheBufferIsFull() throws Exception {
        broker.session = new FakeBroker.SessionState(0, 1, Map.of());
        open(Session.AUTO_ACKNOWLEDGE);
        cut();
        send("exceeds the room");
        CompletableFuture<Object> late = Await.startBlocked(() -> {
            send("late");
            return null;
        });
        assertFalse(late.isDone());
        broker.session = new FakeBroker.SessionState(0, 1_000_000, Map.of());

        broker.respondToDeferred();

        Await.result(late);
        awaitOutcomes("exceeds the room", "late");
    }

    @Test
    void shouldSendNewMessagesAfterResentOnes() throws JMSException {
        open(Session.AUTO_ACKNOWLEDGE);
        cut();
        send("1");
        send("2");
        broker.session = new FakeBroker.SessionState(0, 1, Map.of());
        broker.respondToDeferred();
        broker.awaitCount("Send", 1);

        send("3");
        assertEquals(1, broker.starting("Send").size());
        broker.peer().producerCredit(1, 100_000);

        awaitOutcomes("1", "2", "3");
    }
}
