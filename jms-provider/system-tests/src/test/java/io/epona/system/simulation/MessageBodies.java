package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;

/** Messages that carry their id in the history, and a body that follows from it. */
final class MessageBodies {
    private static final String ID = "id";
    private static final String LENGTH = "length";

    private static final int SHORT_PATTERN_LENGTH = 31;
    /** Longer than the window of LZ4. Both lengths are prime, so that a misplaced fragment shows. */
    private static final int LONG_PATTERN_LENGTH = 65_537;

    private MessageBodies() {}

    static BytesMessage create(Session session, int id, int length) throws JMSException {
        BytesMessage message = session.createBytesMessage();
        message.setIntProperty(ID, id);
        message.setIntProperty(LENGTH, length);
        message.writeBytes(body(id, length));
        return message;
    }

    /** Returns the id of a received message, after checking its body. */
    static int verifiedId(Message message) throws JMSException {
        int id = message.getIntProperty(ID);
        byte[] body = Objects.requireNonNullElse(message.getBody(byte[].class), new byte[0]);
        assertTrue(Arrays.equals(body(id, message.getIntProperty(LENGTH)), body), "body is damaged: message=m" + id);
        return id;
    }

    /** Only the bodies of even ids can be compressed. */
    private static byte[] body(int id, int length) {
        byte[] body = new byte[length];
        byte[] pattern = new byte[Math.min(length, id % 2 == 0 ? SHORT_PATTERN_LENGTH : LONG_PATTERN_LENGTH)];
        new SplittableRandom(id).nextBytes(pattern);
        for (int offset = 0; offset < length; offset += pattern.length) {
            System.arraycopy(pattern, 0, body, offset, Math.min(pattern.length, length - offset));
        }
        return body;
    }
}
