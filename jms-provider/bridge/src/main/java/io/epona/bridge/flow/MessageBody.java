package io.epona.bridge.flow;

import io.epona.bridge.provider.Provider;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageEOFException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The body of a message, independent of any provider.
 *
 * @param value null if there is none; otherwise a string, a byte array, a map or a list, according to the kind
 */
record MessageBody(Kind kind, Object value) {
    /** An estimate for a value that is neither text nor bytes. */
    private static final int SCALAR_SIZE = 8;

    enum Kind {
        NONE,
        TEXT,
        BYTES,
        MAP,
        STREAM,
        OBJECT
    }

    static MessageBody of(Message message, Session session, Provider provider) throws JMSException {
        return switch (message) {
            case TextMessage text -> new MessageBody(Kind.TEXT, text.getText());
            case BytesMessage bytes
            when Boolean.TRUE.equals(message.getObjectProperty(NativeAmqpBody.FLAG_PROPERTY)) ->
                NativeAmqpBody.decode(read(bytes), message);
            case BytesMessage bytes -> new MessageBody(Kind.BYTES, read(bytes));
            case MapMessage map -> new MessageBody(Kind.MAP, provider.entries(map));
            case StreamMessage stream -> new MessageBody(Kind.STREAM, read(stream, provider));
            case ObjectMessage object -> new MessageBody(Kind.OBJECT, provider.serializedObject(object));
            default -> {
                byte[] untyped = provider.untypedBody(message, session);
                yield new MessageBody(untyped == null ? Kind.NONE : Kind.BYTES, untyped);
            }
        };
    }

    private static byte[] read(BytesMessage message) throws JMSException {
        byte[] bytes = new byte[Math.toIntExact(message.getBodyLength())];
        if (bytes.length > 0 && message.readBytes(bytes) != bytes.length) {
            throw new MessageFormatException("body is shorter than its length: length=" + bytes.length);
        } else if (message.readBytes(new byte[1]) > 0) {
            throw new MessageFormatException("body is longer than its length: length=" + bytes.length);
        }
        return bytes;
    }

    private static List<Object> read(StreamMessage message, Provider provider) throws JMSException {
        List<Object> values = new ArrayList<>();
        try {
            while (true) {
                values.add(message.readObject());
            }
        } catch (MessageEOFException e) {
            // The interface offers no other way to find the end.
            if (provider.isTruncated(message, e)) {
                throw new MessageFormatException("stream body ends within a value: index=" + values.size());
            }
            return values;
        }
    }

    /** In bytes, roughly; a character counts as one. */
    long size() {
        return sizeOf(value);
    }

    private static long sizeOf(Object value) {
        return switch (value) {
            case null -> 0;
            case byte[] bytes -> bytes.length;
            case String text -> text.length();
            case Map<?, ?> map -> sizeOf(map.keySet()) + sizeOf(map.values());
            case Collection<?> values ->
                values.stream().mapToLong(MessageBody::sizeOf).sum();
            default -> SCALAR_SIZE;
        };
    }

    /** The same in every process. */
    int contentHash() {
        return Arrays.deepHashCode(
                switch (value) {
                    case Map<?, ?> map -> new TreeMap<>(map).values().toArray();
                    case List<?> values -> values.toArray();
                    case null, default -> new Object[] {value};
                });
    }

    /** A new message of this kind, without a body. */
    Message newMessage(Session session) throws JMSException {
        return switch (kind) {
            case NONE -> session.createMessage();
            case TEXT -> session.createTextMessage();
            case BYTES -> session.createBytesMessage();
            case MAP -> session.createMapMessage();
            case STREAM -> session.createStreamMessage();
            case OBJECT -> session.createObjectMessage();
        };
    }

    /** @param message from {@link #newMessage} */
    void writeTo(Message message, Provider provider) throws JMSException {
        if (value instanceof String text) {
            ((TextMessage) message).setText(text);
        } else if (value instanceof Map<?, ?> entries) {
            for (Map.Entry<?, ?> entry : entries.entrySet()) {
                ((MapMessage) message).setObject((String) entry.getKey(), entry.getValue());
            }
        } else if (value instanceof List<?> values) {
            for (Object each : values) {
                ((StreamMessage) message).writeObject(each);
            }
        } else if (kind == Kind.BYTES) {
            ((BytesMessage) message).writeBytes((byte[]) value);
        } else if (value != null) {
            provider.setSerializedObject((ObjectMessage) message, (byte[]) value);
        }
    }
}
