package io.epona.system.jms.history;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Limits;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.SmallSegmentsTest;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A broker with small segments, in which transactions soon become large, and numbered messages. */
abstract class HistoryFixture extends SmallSegmentsTest {
    static final Map<String, String> RETAINED = Map.of("retentionMs", "3600000");
    static final long DAY_MS = 86_400_000;

    EponaAdmin admin;
    Connection connection;
    Session session;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).limits(Limits.defaults().withTransaction(512 * 1024));
    }

    @BeforeEach
    void open() throws Exception {
        admin = EponaAdmin.connect(uri());
        connection = connect();
        session = connection.createSession(Session.SESSION_TRANSACTED);
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        admin.close();
    }

    void restart() throws Exception {
        close();
        restartBroker();
        open();
    }

    /** Changes a message or its producer before the send. */
    interface Preparation {
        void apply(MessageProducer producer, Message message) throws JMSException;
    }

    /** Sends messages with the property {@code index}, without a commit. */
    static void send(Session sender, Destination to, int from, int end, int length, Preparation preparation)
            throws JMSException {
        try (MessageProducer producer = sender.createProducer(to)) {
            for (int index = from; index < end; index++) {
                Message message = sender.createTextMessage("x".repeat(length));
                message.setIntProperty("index", index);
                preparation.apply(producer, message);
                producer.send(message);
            }
        }
    }

    void send(Destination to, int from, int end, Preparation preparation) throws JMSException {
        send(session, to, from, end, 10, preparation);
        session.commit();
    }

    void send(Destination to, int from, int end) throws JMSException {
        send(to, from, end, (_, _) -> {});
    }

    void sendForTomorrow(Destination to, int index) throws JMSException {
        send(to, index, index + 1, (producer, _) -> producer.setDeliveryDelay(DAY_MS));
    }

    /** Consumes all ready messages and closes the consumer. */
    List<Message> drain(MessageConsumer consumer) throws JMSException {
        List<Message> messages = new ArrayList<>();
        try (consumer) {
            for (Message message = consumer.receiveNoWait(); message != null; message = consumer.receiveNoWait()) {
                messages.add(message);
            }
            session.commit();
        }
        return messages;
    }

    List<Integer> indexes(MessageConsumer consumer) throws JMSException {
        return indexes(drain(consumer));
    }

    static List<Integer> indexes(List<Message> messages) throws JMSException {
        List<Integer> indexes = new ArrayList<>();
        for (Message message : messages) {
            indexes.add(message.getIntProperty("index"));
        }
        return indexes;
    }

    List<Integer> indexes(String queue) throws JMSException {
        return indexes(session.createConsumer(session.createQueue(queue)));
    }

    static List<Integer> range(int from, int end) {
        return IntStream.range(from, end).boxed().toList();
    }

    /** A time later than every arrival so far. */
    static Instant later() {
        long before = nowMs();
        while (nowMs() <= before + 1) {
            Thread.onSpinWait();
        }
        return Instant.ofEpochMilli(nowMs());
    }
}
