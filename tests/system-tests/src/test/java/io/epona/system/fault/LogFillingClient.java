package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.system.model.ModelBroker;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The test's own client: it fills the Raft log on demand, and sends messages that stay to the end. One thread at a
 * time.
 */
final class LogFillingClient implements AutoCloseable {
    private static final int BULK_MESSAGES_PER_MIB = 4;
    private static final int BULK_BODY_SIZE = (1 << 20) / BULK_MESSAGES_PER_MIB;
    private static final long RECEIVE_TIMEOUT_MS = 60_000;
    private static final String KEPT = "kept";
    private static final String BULK = "bulk";
    private static final String EXPIRING = "expiring";
    private static final String DELAYED = "delayed";

    private final JMSContext context;
    private final String prefix;
    private final SplittableRandom bodies = new SplittableRandom(0);
    private final List<String> kept = new ArrayList<>();

    LogFillingClient(String uri) {
        this(new EponaConnectionFactory(uri), ModelBroker.FOREIGN_PREFIX);
    }

    /** @param prefix of the names of its queues */
    LogFillingClient(EponaConnectionFactory factory, String prefix) {
        this.prefix = prefix;
        context = factory.createContext();
        keep();
    }

    void send(String queue, String text) {
        context.createProducer().send(context.createQueue(prefix + queue), text);
    }

    /** Sends a message that expires after this time, and one that is delayed for as long. */
    void sendTimed(String text, Duration time) {
        context.createProducer().setTimeToLive(time.toMillis()).send(context.createQueue(prefix + EXPIRING), text);
        context.createProducer().setDeliveryDelay(time.toMillis()).send(context.createQueue(prefix + DELAYED), text);
    }

    /** Checks that the time of none of these messages of {@link #sendTimed} has come. */
    void expectTimed(List<String> texts) {
        expect(EXPIRING, texts);
        expect(DELAYED, List.of());
    }

    /** Consumes a queue, which must hold exactly these messages. */
    void expect(String queue, List<String> texts) {
        try (JMSConsumer consumer = consumer(queue)) {
            for (String text : texts) {
                assertEquals(text, consumer.receiveBody(String.class, RECEIVE_TIMEOUT_MS), "queue=" + queue);
            }
            assertNull(consumer.receiveNoWait(), "unexpected message: queue=" + queue);
        }
    }

    private JMSConsumer consumer(String queue) {
        return context.createConsumer(context.createQueue(prefix + queue));
    }

    /** Sends a message that outlives all faults, and returns its text. */
    String keep() {
        String text = "kept-" + kept.size() + "-message";
        send(KEPT, text);
        kept.add(text);
        return text;
    }

    /** Consumes the messages of {@link #keep} from another broker that has the cluster's data. */
    void expectKeptAt(String uri) {
        try (JMSContext other = new EponaConnectionFactory(uri).createContext()) {
            JMSConsumer consumer = other.createConsumer(other.createQueue(prefix + KEPT));
            kept.forEach(text -> assertEquals(text, consumer.receiveBody(String.class, RECEIVE_TIMEOUT_MS)));
        }
    }

    /** Sends and consumes this many mebibytes. */
    void pass(int mebibytes) {
        byte[] body = new byte[BULK_BODY_SIZE];
        try (JMSConsumer consumer = consumer(BULK)) {
            for (int i = 0; i < mebibytes * BULK_MESSAGES_PER_MIB; i++) {
                bodies.nextBytes(body);
                context.createProducer().send(context.createQueue(prefix + BULK), body);
                assertTrue(
                        Arrays.equals(body, consumer.receiveBody(byte[].class, RECEIVE_TIMEOUT_MS)),
                        "bulk message is lost, duplicated or damaged");
            }
        }
    }

    @Override
    public void close() {
        context.close();
    }
}
