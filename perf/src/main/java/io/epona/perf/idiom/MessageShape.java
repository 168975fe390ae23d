package io.epona.perf.idiom;

import io.epona.perf.machine.BenchmarkClock;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** A kind of message: how to create it, and how to recognize that it has arrived intact. */
record MessageShape(Writer writer, Check check) {
    private static final String GROUP = "JMSXGroupID";
    private static final int GROUPS = 10_000;
    private static final int PRIORITIES = 10;
    private static final int MAX_DELAY_MS = 50;
    private static final long TIME_TO_LIVE_MS = 600_000;

    /** Creates the message with this sequence number, and may configure the producer for it. */
    interface Writer {
        Message create(Session session, MessageProducer producer, long sequence) throws JMSException;
    }

    interface Check {
        boolean isIntact(Message message, long sequence) throws JMSException;
    }

    static MessageShape text(String unit, int count) {
        String text = unit.repeat(count);
        return new MessageShape(
                (session, _, _) -> session.createTextMessage(text),
                (message, _) -> text.equals(message.getBody(String.class)));
    }

    static MessageShape bytes(int size) {
        byte[] body = new byte[size];
        new Random(1).nextBytes(body);
        return new MessageShape(
                (session, _, _) -> {
                    BytesMessage message = session.createBytesMessage();
                    message.writeBytes(body);
                    return message;
                },
                (message, _) -> Arrays.equals(body, message.getBody(byte[].class)));
    }

    static MessageShape map(int entries) {
        List<String> keys = keys(entries);
        return new MessageShape(
                (session, _, _) -> {
                    MapMessage message = session.createMapMessage();
                    for (String key : keys) {
                        message.setString(key, key);
                    }
                    return message;
                },
                (message, _) -> mapsToItself(keys, ((MapMessage) message)::getString));
    }

    static MessageShape stream(int values) {
        return new MessageShape(
                (session, _, _) -> {
                    StreamMessage message = session.createStreamMessage();
                    for (int i = 0; i < values; i++) {
                        message.writeLong(i);
                    }
                    return message;
                },
                (message, _) -> {
                    for (int i = 0; i < values; i++) {
                        if (((StreamMessage) message).readLong() != i) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    static MessageShape object(int elements) {
        ArrayList<String> keys = new ArrayList<>(keys(elements));
        return new MessageShape(
                (session, _, _) -> session.createObjectMessage(keys),
                (message, _) -> keys.equals(((ObjectMessage) message).getObject()));
    }

    static MessageShape properties(int count) {
        List<String> keys = keys(count);
        return new MessageShape(
                (session, _, _) -> {
                    Message message = IdiomClients.message(session);
                    for (String key : keys) {
                        message.setStringProperty(key, key);
                    }
                    return message;
                },
                (message, _) -> mapsToItself(keys, message::getStringProperty));
    }

    static MessageShape grouped() {
        return new MessageShape(
                (session, _, sequence) -> {
                    Message message = IdiomClients.message(session);
                    message.setStringProperty(GROUP, "g" + sequence % GROUPS);
                    return message;
                },
                (message, sequence) -> ("g" + sequence % GROUPS).equals(message.getStringProperty(GROUP)));
    }

    static MessageShape prioritized() {
        return new MessageShape(
                (session, producer, sequence) -> {
                    producer.setPriority((int) (sequence % PRIORITIES));
                    return IdiomClients.message(session);
                },
                (message, sequence) -> message.getJMSPriority() == sequence % PRIORITIES);
    }

    static MessageShape expiring() {
        return new MessageShape(
                (session, producer, _) -> {
                    producer.setTimeToLive(TIME_TO_LIVE_MS);
                    return IdiomClients.message(session);
                },
                (message, _) -> message.getJMSExpiration() > message.getJMSTimestamp());
    }

    static MessageShape delayed() {
        return new MessageShape(
                (session, producer, sequence) -> {
                    producer.setDeliveryDelay(1 + sequence % MAX_DELAY_MS);
                    return IdiomClients.message(session);
                },
                (message, _) -> message.getJMSDeliveryTime() <= BenchmarkClock.nowMs());
    }

    private static List<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "key" + i).toList();
    }

    private interface Lookup {
        String get(String key) throws JMSException;
    }

    private static boolean mapsToItself(List<String> keys, Lookup lookup) throws JMSException {
        for (String key : keys) {
            if (!key.equals(lookup.get(key))) {
                return false;
            }
        }
        return true;
    }
}
