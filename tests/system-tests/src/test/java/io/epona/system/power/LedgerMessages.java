package io.epona.system.power;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.epona.harness.ledger.ReceivedMessages;
import io.epona.harness.ledger.SentMessages;
import jakarta.jms.BytesMessage;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.charset.StandardCharsets;
import java.util.Random;

/** Messages that name their entry in the ledger, and have a body that the receiver can verify. */
final class LedgerMessages {
    /** The only destination that is no queue. */
    static final String TOPIC = "events";

    private static final String STREAM = "stream";
    private static final String SEQUENCE = "sequence";
    private static final String LENGTH = "length";
    private static final String MARK = "mark";

    private LedgerMessages() {}

    static void send(Session session, MessageProducer producer, SentMessages stream, int sequence, int length)
            throws JMSException {
        sendMarked(session, producer, stream, sequence, length, 0);
    }

    /** @param mark unless it is 0, the middle of the body has its {@link #markText} */
    static void sendMarked(
            Session session, MessageProducer producer, SentMessages stream, int sequence, int length, int mark)
            throws JMSException {
        BytesMessage message = session.createBytesMessage();
        message.setIntProperty(STREAM, stream.id());
        message.setIntProperty(SEQUENCE, sequence);
        message.setIntProperty(LENGTH, length);
        message.setIntProperty(MARK, mark);
        message.writeBytes(body(message));
        String name = stream.destination();
        Destination destination = name.equals(TOPIC) ? session.createTopic(name) : session.createQueue(name);
        producer.send(destination, message);
    }

    /** The text by which a disk recognizes the write of a marked message. */
    static String markText(int mark) {
        return "<mark-" + mark + ">";
    }

    /** Verifies the body, and enters the delivery into a consumer's account, where it stays open. */
    static void delivered(ReceivedMessages received, Message message, int lane) throws JMSException {
        assertArrayEquals(body(message), message.getBody(byte[].class), () -> "body has changed: " + message);
        received.delivered(message.getIntProperty(STREAM), message.getIntProperty(SEQUENCE), lane);
    }

    private static byte[] body(Message message) throws JMSException {
        byte[] body = new byte[message.getIntProperty(LENGTH)];
        new Random((long) message.getIntProperty(STREAM) << Integer.SIZE | message.getIntProperty(SEQUENCE))
                .nextBytes(body);
        int mark = message.getIntProperty(MARK);
        if (mark != 0) {
            byte[] text = markText(mark).getBytes(StandardCharsets.US_ASCII);
            System.arraycopy(text, 0, body, body.length / 2, text.length);
        }
        return body;
    }
}
