package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Extended;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Messages for thousands of queues, each with a consumer of its own, that are all under way together. */
@Extended
class ManyQueuesTest extends JmsTest implements CompletionListener {
    private static final int QUEUE_COUNT = 2_000;
    private static final int ROUND_COUNT = 5;

    private final Map<String, List<Integer>> received = new ConcurrentHashMap<>();
    private final Semaphore receipts = new Semaphore(0);
    private final Semaphore confirmations = new Semaphore(0);

    /** Short and long names, and some that differ only at the start. */
    private static String name(int number) {
        return switch (number % 4) {
            case 0 -> Integer.toString(number);
            case 1 -> "žluťoučký." + number;
            case 2 -> number + ".kůň";
            default -> "orders.".repeat(20) + number;
        };
    }

    private void onMessage(String name, Message message) {
        try {
            received.computeIfAbsent(name, _ -> new ArrayList<>()).add(message.getIntProperty("round"));
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
        receipts.release();
    }

    @Override
    public void onCompletion(Message message) {
        confirmations.release();
    }

    @Override
    public void onException(Message message, Exception exception) {
        throw new AssertionError(exception);
    }

    @Test
    void shouldDeliverToEachOfThousandsOfQueuesInOrder() throws Exception {
        try (Connection connection = new EponaConnectionFactory(uri()).createConnection()) {
            Session receiver = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            List<MessageConsumer> consumers = new ArrayList<>();
            for (int i = 0; i < QUEUE_COUNT; i++) {
                String name = name(i);
                consumers.add(receiver.createConsumer(receiver.createQueue(name)));
                consumers.get(i).setMessageListener(message -> onMessage(name, message));
            }
            connection.start();
            Session sender = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            sendAll(sender);
            assertTrue(receipts.tryAcquire(ROUND_COUNT * QUEUE_COUNT, TIMEOUT_MS, TimeUnit.MILLISECONDS));
            List<Integer> all = IntStream.range(0, ROUND_COUNT).boxed().toList();
            for (int i = 0; i < QUEUE_COUNT; i++) {
                assertEquals(all, received.get(name(i)), name(i));
            }

            // Closing one consumer does not affect the others, and its queue keeps new messages.
            consumers.getFirst().close();
            sendAll(sender);
            assertTrue(receipts.tryAcquire(ROUND_COUNT * (QUEUE_COUNT - 1), TIMEOUT_MS, TimeUnit.MILLISECONDS));
            Session other = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageConsumer late = other.createConsumer(other.createQueue(name(0)));
            for (int round = 0; round < ROUND_COUNT; round++) {
                Message message = late.receive(TIMEOUT_MS);
                assertNotNull(message);
                assertEquals(round, message.getIntProperty("round"));
            }
        }
    }

    private void sendAll(Session session) throws Exception {
        MessageProducer producer = session.createProducer(null);
        for (int round = 0; round < ROUND_COUNT; round++) {
            Message message = session.createMessage();
            message.setIntProperty("round", round);
            for (int i = 0; i < QUEUE_COUNT; i++) {
                producer.send(session.createQueue(name(i)), message, this);
            }
            // The message may be modified once all sends have completed.
            assertTrue(confirmations.tryAcquire(QUEUE_COUNT, TIMEOUT_MS, TimeUnit.MILLISECONDS));
        }
    }
}
