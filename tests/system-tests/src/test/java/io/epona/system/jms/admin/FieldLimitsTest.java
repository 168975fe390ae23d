package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Extended;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The longest values that an application can get into a frame or a record. */
@Extended
class FieldLimitsTest extends JmsTest {
    private static final String TOO_LONG = "x".repeat(Protocol.MAX_TEXT_LENGTH + 1);

    private static void assertRejected(ErrorCode code, Executable request) {
        JMSException e = assertThrows(JMSException.class, request);
        assertEquals(code.label(), e.getErrorCode());
        assertTrue(e.getMessage().length() < 2_000, "quotes little of the input");
    }

    private static Schedule schedule(String name, int bodyLength, int propertyCount) {
        Map<String, String> properties = new HashMap<>();
        for (int i = 0; i < propertyCount; i++) {
            properties.put("p" + i, "");
        }
        return new Schedule(name, "0 3 1 1 *", ZoneId.of("UTC"), "queue://q", "x".repeat(bodyLength), properties);
    }

    @Test
    void shouldRejectARequestThatFitsNoFrameAndStillResume() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                Connection connection = connect()) {
            List<Executable> requests = List.of(
                    () -> admin.createQueue(TOO_LONG),
                    () -> admin.destinations(TOO_LONG),
                    () -> admin.purge("q", TOO_LONG, 1, _ -> {}),
                    () -> admin.setQueueProperties("q", true, Map.of("pauseReason", TOO_LONG)),
                    () -> admin.forEachRow("messageTrace", TOO_LONG, _ -> {}),
                    () -> admin.createSchedule(schedule("body", Protocol.MAX_FRAME_LENGTH, 0)),
                    () -> admin.createSchedule(schedule("properties", 0, Protocol.MAX_GROUP_COUNT + 1)),
                    () -> EponaJms.isStored(connection, TOO_LONG));
            requests.forEach(request -> assertRejected(ErrorCode.FRAME_TOO_LONG, request));
            assertRejected(ErrorCode.INVALID_DESTINATION, () -> admin.createQueue(TOO_LONG.substring(1)));

            restartBroker();

            assertEquals(List.of(), admin.destinations(TOO_LONG.substring(1)));
        }
    }

    @Test
    void shouldAcceptOnlyAScheduleWhoseMessagesCanBeDelivered() throws Exception {
        int longest = Protocol.MAX_MESSAGE_LENGTH - 4096;
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.createSchedule(schedule("longest", longest, 0));
            admin.createSchedule(schedule("most", 0, 65_000));

            assertRejected(ErrorCode.MESSAGE_TOO_LONG, () -> admin.createSchedule(schedule("longer", longest + 1, 0)));
            assertRejected(ErrorCode.MESSAGE_TOO_LONG, () -> admin.createSchedule(schedule("more", 0, 65_001)));
        }
    }

    @Test
    void shouldDeliverTheDeadLetterOfTheLongestMessageWithTheLongestNames() throws Exception {
        String name = "n".repeat(Protocol.MAX_NAME_LENGTH - 6) + "\ud83d\udc0enn";
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                Connection connection = connect(name)) {
            admin.setTopicProperties(name, true, Map.of("maxDeliveries", "1"));
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            Topic topic = session.createTopic(name);
            MessageConsumer consumer = session.createDurableConsumer(topic, name);
            int bodyLength = sendLongest(session, session.createProducer(topic));
            assertNotNull(consumer.receive(TIMEOUT_MS));
            session.rollback();

            restartBroker();

            String queue = "DLQ." + "n".repeat(Protocol.MAX_NAME_LENGTH - 6);
            Message letter = session.createConsumer(session.createQueue(queue)).receive(TIMEOUT_MS);
            assertEquals(bodyLength, letter.getBody(byte[].class).length);
            assertEquals(name, letter.getStringProperty("JMS_Epona_OriginalSubscription"));
        }
    }

    /** Derives the maximum body size from a rejection. */
    private static int sendLongest(Session session, MessageProducer producer) throws JMSException {
        byte[] body = new byte[Protocol.MAX_MESSAGE_LENGTH];
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(body);
        String problem =
                assertThrows(JMSException.class, () -> producer.send(message)).getMessage();
        Matcher length = Pattern.compile("length=(\\d+)").matcher(problem);
        assertTrue(length.find(), problem);
        int bodyLength = 2 * body.length - Integer.parseInt(length.group(1));
        message.clearBody();
        message.writeBytes(body, 0, bodyLength);
        producer.send(message);
        session.commit();
        return bodyLength;
    }
}
