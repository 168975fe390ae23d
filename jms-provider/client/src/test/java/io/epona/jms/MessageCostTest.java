package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.wire.SendDecoder;
import io.epona.testing.AllocationMeter;
import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The client's costs for small messages, which are the same for all destinations. Only those that do not depend on
 * thread scheduling are counted: the application thread's allocations, and the frames of messages that the client
 * writes together.
 */
class MessageCostTest implements CompletionListener {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final int COUNT = 500;
    private static final int MIN_MESSAGES_PER_FRAME = 20;

    private final FakeBroker broker = new FakeBroker();
    private final AllocationMeter allocation = new AllocationMeter();
    private final byte[] body = new byte[100];
    private Connection connection;

    @BeforeEach
    void open() throws JMSException {
        connection = new EponaConnectionFactory(broker.uri("prefetchMessages=10000")).createConnection();
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        broker.close();
    }

    /** Creates and sends messages twice, and returns the bytes allocated per message in the second round. */
    private long send(Session session) throws JMSException {
        MessageProducer producer = session.createProducer(ORDERS);
        // A collection between the rounds would take the session's idle buffers. After this one, none is due.
        System.gc();
        for (int round = 0; round < 2; round++) {
            allocation.takeBytes();
            allocation.start();
            for (int i = 0; i < COUNT; i++) {
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(body);
                if (session.getTransacted()) {
                    producer.send(message);
                } else {
                    producer.send(message, this);
                }
            }
            if (session.getTransacted()) {
                session.commit();
            }
            allocation.stop();
        }
        return allocation.takeBytes() / COUNT;
    }

    private void assertBatched() {
        int frames = broker.peer().sendFrameCount.get();
        assertTrue(frames <= 2 * COUNT / MIN_MESSAGES_PER_FRAME, "frames=" + frames);
    }

    @Test
    void shouldBatchTheSendsOfATransactionAndAllocateLittle() throws JMSException {
        long bytes = send(connection.createSession(Session.SESSION_TRANSACTED));

        assertBatched();
        assertTrue(bytes <= 450, "bytesPerMessage=" + bytes);
    }

    @Test
    void shouldBatchAsynchronousSendsThatWaitTogetherAndAllocateLittle() throws JMSException {
        broker.ignore(SendDecoder.TEMPLATE_ID);
        long bytes = send(connection.createSession());
        broker.awaitCount("Send ", 2 * COUNT);

        // The client resends them all at once. The first time, the frames depend on when its event loop runs.
        broker.respondTo(SendDecoder.TEMPLATE_ID).cut();
        broker.awaitCount("Send ", 2 * COUNT);

        assertBatched();
        assertTrue(bytes <= 750, "bytesPerMessage=" + bytes);
    }

    @Test
    void shouldAllocateLittleToReceive() throws JMSException {
        MessageConsumer consumer =
                connection.createSession(Session.DUPS_OK_ACKNOWLEDGE).createConsumer(ORDERS);
        connection.start();
        for (int id = 1; id <= 2 * COUNT; id++) {
            broker.deliver(1, id);
        }
        // After this round trip, all have arrived.
        connection.createSession().close();

        for (int round = 0; round < 2; round++) {
            allocation.takeBytes();
            allocation.start();
            for (int i = 0; i < COUNT; i++) {
                assertNotNull(consumer.receiveNoWait());
            }
            allocation.stop();
        }

        long bytes = allocation.takeBytes() / COUNT;
        assertTrue(bytes <= 500, "bytesPerMessage=" + bytes);
    }

    @Override
    public void onCompletion(Message message) {
        // The broker's frames show the sends.
    }

    @Override
    public void onException(Message message, Exception exception) {
        throw new AssertionError(exception);
    }
}
