package io.epona.jms.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.Await;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.FakeBroker;
import io.epona.jms.destination.EponaQueue;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Completion listeners while a message listener of the same session is at work. */
class AsyncSendTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final int COUNT = 20;

    private final FakeBroker broker = new FakeBroker();
    private final List<Integer> told = new CopyOnWriteArrayList<>();
    private final AtomicInteger atOnce = new AtomicInteger();
    private final CompletableFuture<List<Integer>> result = new CompletableFuture<>();
    private Connection connection;

    private interface Work {
        void run(Session session, MessageProducer producer) throws Exception;
    }

    /** Runs work in a message listener and returns the completions reported by then. */
    private List<Integer> inListener(int mode, Work work) throws Exception {
        connection = new EponaConnectionFactory(broker.uri()).createConnection();
        Session session = connection.createSession(mode);
        MessageProducer producer = session.createProducer(ORDERS);
        session.createConsumer(ORDERS).setMessageListener(message -> {
            try {
                work.run(session, producer);
                result.complete(List.copyOf(told));
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        connection.start();
        broker.deliver(1, 1);
        return Await.result(result);
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        broker.close();
    }

    /** Records its number. Throws, as a listener may, unless it runs alone. */
    private CompletionListener listener(int number, Runnable then) {
        return new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                assertEquals(1, atOnce.incrementAndGet());
                told.add(number);
                atOnce.decrementAndGet();
                then.run();
            }

            @Override
            public void onException(Message message, Exception exception) {
                told.add(-1);
            }
        };
    }

    private void sendAll(Session session, MessageProducer producer) throws JMSException {
        for (int i = 0; i < COUNT; i++) {
            producer.send(session.createMessage(), listener(i, () -> {
                throw new AssertionError("planted");
            }));
        }
    }

    @Test
    void shouldReportCompletionsToAWaitingMessageListener() throws Exception {
        CountDownLatch isTold = new CountDownLatch(1);

        List<Integer> heard = inListener(Session.AUTO_ACKNOWLEDGE, (session, producer) -> {
            producer.send(session.createMessage(), listener(7, isTold::countDown));
            assertTrue(isTold.await(Await.DEADLINE_MS, TimeUnit.MILLISECONDS));
        });

        assertEquals(List.of(7), heard);
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "rollback", "close"})
    void shouldReportAllCompletionsInOrderWhenAMessageListenerEndsItsWork(String how) throws Exception {
        List<Integer> heard = inListener(Session.SESSION_TRANSACTED, (session, producer) -> {
            sendAll(session, producer);
            switch (how) {
                case "commit" -> session.commit();
                case "rollback" -> session.rollback();
                default -> producer.close();
            }
        });

        assertEquals(IntStream.range(0, COUNT).boxed().toList(), heard);
    }

    @Test
    void shouldLetACompletionListenerCloseAnotherProducerButNotItsOwn() throws Exception {
        List<String> closes = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> areSent = new CompletableFuture<>();

        List<Integer> heard = inListener(Session.AUTO_ACKNOWLEDGE, (session, own) -> {
            MessageProducer other = session.createProducer(ORDERS);
            Session otherSession = connection.createSession();
            own.send(session.createMessage(), listener(1, () -> {
                areSent.join();
                Stream.of(own, other, otherSession, session, connection).forEach(each -> closes.add(close(each)));
            }));
            other.send(session.createMessage(), listener(2, () -> {}));
            areSent.complete(null);
            own.send(session.createMessage(), listener(3, () -> {}));
            session.createProducer(ORDERS).close();
        });

        assertEquals(List.of("EPONA-5003", "closed", "closed", "EPONA-5003", "EPONA-5003"), closes);
        assertEquals(List.of(1, 2, 3), heard, "the closed producer's pending send still completes");
    }

    private static String close(AutoCloseable closeable) {
        try {
            closeable.close();
            return "closed";
        } catch (Exception e) {
            return ((JMSException) e).getErrorCode();
        }
    }

    @Test
    void shouldReportAllCompletionsWhenANonTransactedProducerCloses() throws Exception {
        List<Integer> heard = inListener(Session.AUTO_ACKNOWLEDGE, (session, producer) -> {
            sendAll(session, producer);
            producer.close();
        });

        assertEquals(IntStream.range(0, COUNT).boxed().toList(), heard);
    }
}
