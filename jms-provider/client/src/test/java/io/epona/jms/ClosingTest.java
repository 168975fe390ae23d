package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.destination.EponaQueue;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a listener may do while a close or stop waits for it, and what is closed for all other threads. */
class ClosingTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final Queue REPLIES = new EponaQueue("replies");

    private final FakeBroker broker = new FakeBroker();
    private final CountDownLatch isEntered = new CountDownLatch(1);
    private final CountDownLatch mayGoOn = new CountDownLatch(1);
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private Connection connection;
    private Session session;
    private MessageConsumer consumer;

    /** The action under test. */
    private interface Call {
        void run() throws JMSException;
    }

    @BeforeEach
    void open() throws JMSException {
        connection = new EponaConnectionFactory(broker.uri()).createConnection();
        session = connection.createSession();
        consumer = session.createConsumer(ORDERS);
    }

    @AfterEach
    void close() throws Exception {
        mayGoOn.countDown();
        connection.close();
        broker.close();
    }

    private static CompletableFuture<Object> start(Call call) {
        return Await.start(() -> {
            call.run();
            return null;
        });
    }

    private static CompletableFuture<Object> startBlocked(Call call) {
        return Await.startBlocked(() -> {
            call.run();
            return null;
        });
    }

    private Call close(String what) {
        return switch (what) {
            case "consumer" -> consumer::close;
            case "session" -> session::close;
            default -> connection::close;
        };
    }

    /** Calls the consumer's listener with a message. */
    private void listen(Call call) throws Exception {
        MessageListener listener = message -> {
            isEntered.countDown();
            try {
                call.run();
            } catch (JMSException e) {
                steps.add(e.toString());
            }
            steps.add("returned");
        };
        consumer.setMessageListener(listener);
        connection.start();
        broker.deliver(1, 1);
        isEntered.await();
    }

    private void awaitGo() {
        try {
            mayGoOn.await();
        } catch (InterruptedException e) {
            steps.add(e.toString());
        }
    }

    private void receive(MessageConsumer replies) throws JMSException {
        Message reply = replies.receive();
        steps.add(reply == null ? "nothing" : ((TextMessage) reply).getText());
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "session", "connection"})
    void shouldUnblockAReceiveInAListener(String what) throws Exception {
        MessageConsumer replies = session.createConsumer(REPLIES);
        listen(() -> receive(replies));

        Await.result(start(close(what)));

        assertEquals(List.of("nothing", "returned"), steps);
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "session", "connection"})
    void shouldUnblockAReceiveInAListenerOfAnotherSession(String what) throws Exception {
        MessageConsumer replies = connection.createSession().createConsumer(REPLIES);
        listen(() -> receive(replies));

        Await.result(start(close(what)));

        assertEquals(List.of("nothing", "returned"), steps);
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "session", "connection"})
    @Extended
    void shouldUnblockAReceiveThatAListenerStartsLater(String what) throws Exception {
        MessageConsumer replies = session.createConsumer(REPLIES);
        listen(() -> {
            awaitGo();
            receive(replies);
        });
        CompletableFuture<Object> close = startBlocked(close(what));
        mayGoOn.countDown();

        Await.result(close);

        assertEquals(List.of("nothing", "returned"), steps);
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "session", "connection"})
    void shouldLetAListenerUseEverythingUntilItReturns(String what) throws Exception {
        listen(() -> {
            awaitGo();
            assertNull(consumer.getMessageSelector());
            session.createProducer(REPLIES).send(session.createTextMessage("request"));
            MessageConsumer replies = connection.createSession().createConsumer(REPLIES);
            broker.deliver(2, 1);
            receive(replies);
        });
        // A close that began only during the listener's receive would end that receive.
        CompletableFuture<Object> first = startBlocked(close(what));
        CompletableFuture<Object> second = startBlocked(close(what));
        assertFalse(first.isDone() || second.isDone());
        mayGoOn.countDown();

        Await.result(first);
        Await.result(second);

        assertEquals(List.of("m1", "returned"), steps);
        assertThrows(jakarta.jms.IllegalStateException.class, consumer::getMessageSelector);
    }

    @Test
    void shouldWaitForAListenerThatASessionWaitsFor() throws Exception {
        listen(() -> {
            awaitGo();
            session.createProducer(REPLIES).send(session.createTextMessage("reply"));
        });
        CompletableFuture<Object> first = startBlocked(session::close);
        CompletableFuture<Object> second = startBlocked(connection::close);
        assertFalse(first.isDone() || second.isDone());
        mayGoOn.countDown();

        Await.result(first);
        Await.result(second);

        assertEquals(List.of("returned"), steps);
    }

    @Test
    void shouldLetAListenerUseAContextUntilItReturns() throws Exception {
        connection.close();
        try (JMSContext context =
                new EponaConnectionFactory(broker.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            context.createConsumer(ORDERS).setMessageListener(message -> {
                isEntered.countDown();
                awaitGo();
                context.createProducer().send(REPLIES, "reply");
                context.createContext(JMSContext.AUTO_ACKNOWLEDGE).close();
                context.commit();
                steps.add("committed");
            });
            broker.deliver(1, 1);
            isEntered.await();
            CompletableFuture<Object> first = startBlocked(context::close);
            CompletableFuture<Object> second = startBlocked(context::close);
            assertFalse(first.isDone() || second.isDone());
            mayGoOn.countDown();

            Await.result(first);
            Await.result(second);

            assertEquals(List.of("committed"), steps);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "session", "connection"})
    void shouldUnblockAReceiveOnAnotherThread(String what) throws Exception {
        connection.start();
        CompletableFuture<Message> receive = Await.startBlocked(consumer::receive);

        Await.result(start(close(what)));

        assertNull(Await.result(receive));
    }

    @Test
    void shouldLetAReceiveInAListenerGetItsMessageWhenStopping() throws Exception {
        MessageConsumer replies = session.createConsumer(REPLIES);
        MessageConsumer other = connection.createSession().createConsumer(ORDERS);
        other.setMessageListener(message -> steps.add("called while stopping"));
        listen(() -> receive(replies));
        CompletableFuture<Object> stop = Await.startBlocked(() -> {
            connection.stop();
            return null;
        });
        broker.deliver(3, 1);
        assertFalse(stop.isDone());

        broker.deliver(2, 7);

        Await.result(stop);
        assertEquals(List.of("m7", "returned"), steps);
        connection.start();
        Await.await(() -> steps.contains("called while stopping"), "the other listener is called after the start");
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "session", "connection"})
    void shouldCloseGracefullyWhenInterrupted(String what) throws Exception {
        connection.start();
        broker.deliver(1, 1);
        assertEquals("m1", ((TextMessage) consumer.receive(Await.DEADLINE_MS)).getText());
        Thread.currentThread().interrupt();

        close(what).run();

        assertTrue(Thread.interrupted());
        broker.await("Acknowledge session=1 sequence=1 ranges=1:1-1");
        broker.await(
                switch (what) {
                    case "consumer" -> "CloseConsumer consumer=1 deliveredTo=1";
                    case "session" -> "CloseSession session=1";
                    default -> "Disconnect code=0";
                });
    }
}
