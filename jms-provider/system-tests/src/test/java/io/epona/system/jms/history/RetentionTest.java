package io.epona.system.jms.history;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.SmallSegmentsTest;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Consumed messages stay in the log as long as a destination wants that, and no longer. */
class RetentionTest extends SmallSegmentsTest {
    private static final int SEGMENT_LENGTH = 256 * 1024;
    private static final int BODY_LENGTH = 4096;
    private static final int RETAINED_BYTES = 8 * SEGMENT_LENGTH;

    private void set(String key, String value) throws JMSException {
        Map<String, String> changes = new HashMap<>();
        changes.put(key, value);
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.setTopicProperties("prices", true, changes);
        }
    }

    private void sendAndConsume(Session session, int segments) throws JMSException {
        Queue queue = session.createQueue("others");
        try (MessageProducer producer = session.createProducer(queue);
                MessageConsumer consumer = session.createConsumer(queue)) {
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(new byte[BODY_LENGTH]);
            for (int i = 0; i < segments * SEGMENT_LENGTH / BODY_LENGTH; i++) {
                producer.send(message);
                session.commit();
                consumer.receive(TIMEOUT_MS);
                session.commit();
            }
        }
    }

    private long logLength() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("journal"))) {
            return files.filter(file -> file.toString().endsWith(".epj"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    @Test
    void shouldRetainTheLogForTheConfiguredTimeOnly() throws Exception {
        set("retentionMs", "3600000");
        try (Connection connection = connect()) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            sendAndConsume(session, 12);
            assertTrue(logLength() >= 12 * SEGMENT_LENGTH, "length=" + logLength());
        }
        restartBroker();
        try (Connection connection = connect()) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            sendAndConsume(session, 1);
            assertTrue(logLength() >= 13 * SEGMENT_LENGTH, "length=" + logLength());

            set("retentionMs", null);

            awaitReclaim(session);
        }
    }

    @Test
    void shouldRetainTheConfiguredNumberOfBytes() throws Exception {
        set("retentionBytes", Integer.toString(RETAINED_BYTES));
        try (Connection connection = connect()) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);

            awaitReclaim(session);

            assertTrue(logLength() >= RETAINED_BYTES, "length=" + logLength());
        }
    }
}
