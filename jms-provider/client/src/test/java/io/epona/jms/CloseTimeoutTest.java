package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.wire.AcknowledgeDecoder;
import io.epona.protocol.wire.CloseConsumerDecoder;
import io.epona.protocol.wire.CloseSessionDecoder;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.protocol.wire.OpenConsumerDecoder;
import io.epona.protocol.wire.SendDecoder;
import io.epona.testing.ExpectsBackgroundFailure;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How long a close waits for an unresponsive or stopped broker, and what it reports. */
@ExpectsBackgroundFailure("wait timed out:")
class CloseTimeoutTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    /** Too many for close to wait for each in turn. */
    private static final int SESSIONS = 100;

    private final FakeBroker broker = new FakeBroker();
    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private Connection connection;

    private void open(String options) throws JMSException {
        connection = new EponaConnectionFactory(broker.uri(options)).createConnection();
        connection.start();
    }

    @AfterEach
    void close() throws Exception {
        if (connection != null) {
            connection.close();
        }
        broker.close();
    }

    private final CompletionListener listener = new CompletionListener() {
        @Override
        public void onCompletion(Message message) {
            outcomes.add("sent");
        }

        @Override
        public void onException(Message message, Exception exception) {
            outcomes.add(((JMSException) exception).getErrorCode());
        }
    };

    private void cut() {
        broker.defer(HelloDecoder.TEMPLATE_ID);
        broker.cut();
        broker.await("Hello resumed=1 clientId=");
    }

    private static String closing(Connection closed) throws Exception {
        return Await.result(Await.start(
                () -> assertThrows(JMSException.class, closed::close).getErrorCode()));
    }

    @Test
    void shouldWaitOnceForTheAcknowledgementsOfAllSessions() throws Exception {
        open("requestTimeoutMs=300");
        broker.ignore(AcknowledgeDecoder.TEMPLATE_ID);
        List<MessageConsumer> consumers = new ArrayList<>();
        for (int i = 1; i <= SESSIONS; i++) {
            consumers.add(connection.createSession().createConsumer(ORDERS));
            broker.deliver(i, 1);
            assertNotNull(consumers.get(i - 1).receive(Await.DEADLINE_MS));
        }

        assertEquals("EPONA-4003", closing(connection));

        broker.await("Disconnect code=0");
    }

    @Test
    void shouldNotifyCompletionListenersOfAllSessionsBeforeReturning() throws Exception {
        open("requestTimeoutMs=300");
        broker.ignore(SendDecoder.TEMPLATE_ID);
        for (int i = 0; i < SESSIONS; i++) {
            Session session = connection.createSession();
            session.createProducer(ORDERS).send(session.createMessage(), listener);
        }

        Await.result(Await.start(() -> {
            connection.close();
            return null;
        }));

        assertEquals(SESSIONS, outcomes.size());
        assertEquals(List.of("EPONA-4003"), outcomes.stream().distinct().toList());
    }

    @Test
    void shouldNotifyCompletionListenersBeforeAProducerIsClosed() throws Exception {
        open("requestTimeoutMs=50");
        broker.ignore(SendDecoder.TEMPLATE_ID);
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(ORDERS);
        producer.send(session.createMessage(), listener);

        producer.close();

        assertEquals(List.of("EPONA-4003"), outcomes);
    }

    @Test
    void shouldTerminateACompletionListenerThatKeepsSending() throws Exception {
        open("requestTimeoutMs=50");
        broker.ignore(SendDecoder.TEMPLATE_ID);
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(ORDERS);
        producer.send(session.createMessage(), new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                outcomes.add("sent");
            }

            @Override
            public void onException(Message message, Exception exception) {
                outcomes.add(assertThrows(JMSException.class, () -> producer.send(message, this))
                        .getErrorCode());
            }
        });

        connection.close();

        assertEquals(List.of("EPONA-5002"), outcomes);
    }

    @Test
    void shouldCloseAContextAfterTheTimeout() throws Exception {
        JMSContext context = new EponaConnectionFactory(broker.uri("requestTimeoutMs=50")).createContext();
        broker.ignore(AcknowledgeDecoder.TEMPLATE_ID).ignore(CloseSessionDecoder.TEMPLATE_ID);
        var consumer = context.createConsumer(ORDERS);
        broker.deliver(1, 1);
        assertNotNull(consumer.receive(Await.DEADLINE_MS));

        JMSRuntimeException e = assertThrows(JMSRuntimeException.class, context::close);

        assertEquals("EPONA-4003", e.getErrorCode());
        broker.await("Disconnect code=0");
    }

    @Test
    void shouldNotWaitLongForABrokerThatIsGone() throws Exception {
        open("connectTimeoutMs=300&resumeTimeoutMs=0");
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(ORDERS);
        MessageConsumer consumer = session.createConsumer(ORDERS);
        broker.ignore(AcknowledgeDecoder.TEMPLATE_ID).ignore(SendDecoder.TEMPLATE_ID);
        broker.deliver(1, 1);
        assertNotNull(consumer.receive(Await.DEADLINE_MS));
        producer.send(session.createMessage(), listener);
        broker.awaitCount("Send", 1);
        CompletableFuture<String> blocked =
                Await.startBlocked(() -> assertThrows(JMSException.class, () -> producer.send(session.createMessage()))
                        .getErrorCode());
        broker.close();

        assertEquals("EPONA-4003", closing(connection));

        assertEquals(List.of("EPONA-4003"), outcomes);
        assertEquals("EPONA-4003", Await.result(blocked));
    }

    @Test
    void shouldNotWaitForAListenerThatWaitsForABrokerThatIsGone() throws Exception {
        open("connectTimeoutMs=300&resumeTimeoutMs=0");
        Session session = connection.createSession();
        Session other = connection.createSession();
        CountDownLatch isCut = new CountDownLatch(1);
        CountDownLatch isEntered = new CountDownLatch(1);
        session.createConsumer(ORDERS).setMessageListener(message -> {
            isEntered.countDown();
            try {
                isCut.await();
                other.createProducer(ORDERS).send(message);
            } catch (InterruptedException e) {
                outcomes.add(e.toString());
            } catch (JMSException e) {
                outcomes.add(e.getErrorCode());
            }
        });
        broker.deliver(1, 1);
        isEntered.await();
        broker.close();
        isCut.countDown();

        closing(connection);

        assertEquals(1, outcomes.size(), outcomes.toString());
    }

    @Test
    void shouldCloseAContextWhileAnotherThreadWaitsToOpenItsSession() throws Exception {
        JMSContext context = new EponaConnectionFactory(broker.uri("resumeTimeoutMs=0")).createContext();
        context.start();
        cut();
        CompletableFuture<String> opening = Await.startBlocked(() ->
                assertThrows(JMSRuntimeException.class, context::createProducer).getErrorCode());

        context.close();

        assertEquals("EPONA-5002", Await.result(opening));
    }

    /** Its automatic acknowledgements would follow the close of the session, and be dropped. */
    @Test
    void shouldNotReturnAConsumerThatOpensWhileItsSessionCloses() throws Exception {
        open("connectTimeoutMs=5000");
        Session session = connection.createSession();
        broker.defer(OpenConsumerDecoder.TEMPLATE_ID);
        broker.defer(CloseSessionDecoder.TEMPLATE_ID);
        CompletableFuture<String> opening =
                Await.startBlocked(() -> assertThrows(JMSException.class, () -> session.createConsumer(ORDERS))
                        .getErrorCode());
        broker.awaitCount("OpenConsumer", 1);
        CompletableFuture<Object> close = Await.startBlocked(() -> {
            session.close();
            return null;
        });
        broker.awaitCount("CloseSession", 1);

        broker.respondToDeferred();

        assertEquals("EPONA-5002", Await.result(opening));
        Await.result(close);
    }

    /** The broker forgets the producer when it closes the session, so it could not recognize a duplicate. */
    @Test
    void shouldNotResendAMessageAfterTheCloseOfItsSessionWasSent() throws Exception {
        open("connectTimeoutMs=5000");
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(ORDERS);
        broker.ignore(SendDecoder.TEMPLATE_ID).ignore(CloseSessionDecoder.TEMPLATE_ID);
        CompletableFuture<String> send =
                Await.startBlocked(() -> assertThrows(JMSException.class, () -> producer.send(session.createMessage()))
                        .getErrorCode());
        broker.awaitCount("Send", 1);
        CompletableFuture<Object> close = Await.startBlocked(() -> {
            session.close();
            return null;
        });
        broker.awaitCount("CloseSession", 1);

        broker.respondTo(CloseSessionDecoder.TEMPLATE_ID).cut();

        Await.result(close);
        broker.awaitCount("CloseSession", 1);
        assertEquals("EPONA-4003", Await.result(send));
        assertEquals(List.of(), broker.starting("Send"), "frames on the new socket");
    }

    @Test
    void shouldFinishClosingASessionAfterReconnect() throws Exception {
        open("connectTimeoutMs=5000");
        Session session = connection.createSession();
        MessageConsumer consumer = session.createConsumer(ORDERS);
        MessageConsumer idle = session.createConsumer(ORDERS);
        broker.ignore(AcknowledgeDecoder.TEMPLATE_ID).ignore(CloseConsumerDecoder.TEMPLATE_ID);
        broker.deliver(1, 1);
        assertNotNull(consumer.receive(Await.DEADLINE_MS));
        cut();
        Await.result(Await.start(() -> {
            idle.close();
            return null;
        }));
        CompletableFuture<Object> close = Await.startBlocked(() -> {
            session.close();
            return null;
        });
        broker.respondTo(AcknowledgeDecoder.TEMPLATE_ID).respondTo(CloseConsumerDecoder.TEMPLATE_ID);

        broker.respondToDeferred();

        Await.result(close);
        broker.await("CloseConsumer consumer=2 deliveredTo=0");
        broker.await("CloseSession session=1");
        broker.await("ResumeComplete");
        assertTrue(broker.frames.indexOf("Acknowledge session=1 sequence=1 ranges=1:1-1")
                < broker.frames.indexOf("CloseSession session=1"));
        connection.createSession();
    }
}
