package io.epona.bridge.provider;

import static io.epona.bridge.provider.Reflection.call;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reads Artemis's core messages. Its JMS client shows only what a JMS producer could have written, and hides the rest.
 */
final class ArtemisMessages {
    /** Receiving, converting and sending a body each take a copy. */
    static final long MAX_BODY_SIZE = Runtime.getRuntime().maxMemory() / 4;

    /** A browser skips a message that the broker cannot convert, and reports the end of the queue instead. */
    static final int MAX_SKIPS_IN_A_ROW = 20;

    /**
     * The body section that the broker has converted from AMQP for this delivery. Absent if the body is the encoded
     * section.
     */
    static final String AMQP_ENCODING = "JMS_AMQP_ORIGINAL_ENCODING";

    /** The field of an object message that holds the serialized object. */
    static final String OBJECT_FIELD = "data";

    private static final String CLIENT_PACKAGE = ClientPackages.ARTEMIS + "jms.client.";
    private static final byte UNTYPED = 0;
    private static final byte OBJECT = 2;
    private static final byte BYTES = 4;

    /** The values of {@link #AMQP_ENCODING} for data and sequence sections, of which a body may have several. */
    private static final Set<Integer> REPEATABLE_SECTIONS = Set.of(2, 3);

    private static final String AMQP_MESSAGE_ID = "NATIVE_MESSAGE_ID";

    /**
     * A message that was sent with AMQP has one of these, unless it has neither a header nor an id, and an encoded
     * body.
     */
    private static final List<String> AMQP_MARKERS = List.of(AMQP_ENCODING, AMQP_MESSAGE_ID, "JMS_AMQP_HEADER");

    private static final String AMQP_JMS_TYPE = "JMS_AMQP_MA_x-opt-jms-msg-type";

    /** Tells Epona's gateway in which form AMQP receivers get the body. */
    private static final String BODY_SECTION = "JMS_AMQP_BODY_SECTION";

    /** By the values of {@link #AMQP_ENCODING}. The one that is missing is the sequence, which needs no property. */
    private static final Map<Integer, String> BODY_SECTIONS =
            Map.of(1, "none", 2, "data", 4, "value", 5, "value", 6, "value", 7, "value", 8, "value");

    /** Headers of a STOMP frame that the broker keeps as properties. Other senders' properties may have these names. */
    private static final List<String> STOMP_HEADERS = List.of("destination", "receipt", "transaction");

    /** JMS headers, and what STOMP frames have said about their transport. */
    private static final Set<String> HEADERS =
            Set.of("JMSCorrelationID", "JMSReplyTo", "JMSType", "content-length", "destination-type");

    private static final Map<String, String> JMS_NAMES = Map.of(
            "_AMQ_GROUP_ID", "JMSXGroupID", "_AMQ_GROUP_SEQUENCE", "JMSXGroupSeq", "_AMQ_VALIDATED_USER", "JMSXUserID");

    private ArtemisMessages() {}

    /** Known before a large message's body has arrived. */
    static long bodySize(Object core) throws JMSException {
        return (Boolean) call(core, "isLargeMessage")
                ? (Long) call(core, "getLongProperty", "_AMQ_LARGE_SIZE")
                : (Integer) call(core, "getBodySize");
    }

    /** Whether the body may be only the first section of an AMQP body. See {@link ArtemisSectionCheck}. */
    static boolean mayBeTruncated(Object core) throws JMSException {
        return call(core, "getObjectProperty", AMQP_ENCODING) instanceof Number encoding
                && REPEATABLE_SECTIONS.contains(encoding.intValue());
    }

    /** The {@linkplain AmqpBodyOutline#checksum checksum} of the section that the broker has converted. */
    static long checksum(Object core, Session session) throws JMSException {
        Message message = toJms(core, session);
        if (message instanceof StreamMessage stream) {
            List<Object> values = new ArrayList<>();
            while (unread(call(core, "getBodyBuffer")) > 0) {
                values.add(stream.readObject());
            }
            return AmqpBodyOutline.checksumOf(values);
        }
        Object body;
        if (message instanceof ObjectMessage) {
            body = Reflection.get(message, OBJECT_FIELD);
        } else if (message instanceof TextMessage text) {
            body = Objects.toString(text.getText(), "").getBytes(StandardCharsets.UTF_8);
        } else if (message instanceof BytesMessage bytes) {
            body = new byte[(int) bytes.getBodyLength()];
            bytes.readBytes((byte[]) body);
        } else {
            return AmqpBodyOutline.NONE;
        }
        return AmqpBodyOutline.checksumOf(body == null ? new byte[0] : (byte[]) body);
    }

    /**
     * A JMS message of the core message's type if that accounts for every byte of the body, and otherwise a plain
     * message. Sending either sends the same bytes.
     *
     * @throws JMSException if the body has not arrived
     */
    static Message toJms(Object core, Session session) throws JMSException {
        call(core, "checkCompletion");
        Object body = call(core, "getBodyBuffer");
        Class<?> type = Reflection.load(
                core,
                CLIENT_PACKAGE
                        + ((Boolean) call(session, "isEnable1xPrefixes")
                                ? "compatible1X.ActiveMQCompatibleMessage"
                                : "ActiveMQMessage"));
        try {
            return decode(core, body, type);
        } catch (JMSException | RuntimeException | OutOfMemoryError _) {
            // The client allocates whatever a length in the body asks for. untypedBody reports the failure.
            return (Message) JavaxAdapter.toJakarta(Reflection.create(type, core, null));
        }
    }

    private static Message decode(Object core, Object body, Class<?> type) throws JMSException {
        byte kind = (Byte) call(core, "getType");
        call(body, "resetReaderIndex");
        int size = unread(body);
        // The client would take such a body for a null object.
        if (kind == OBJECT && size > 0 && (Integer) call(body, "readInt") != size - Integer.BYTES) {
            throw new MessageFormatException("object body has a wrong length");
        }
        Message message = (Message) JavaxAdapter.toJakarta(call(type, "createMessage", core, null, null));
        call(body, "resetReaderIndex");
        call(message, "doBeforeReceive");
        if (message instanceof StreamMessage stream) {
            // The client would take a truncated value for the end of the stream.
            while (unread(body) > 0) {
                stream.readObject();
            }
            stream.reset();
        } else if (kind != UNTYPED && kind != BYTES && unread(body) > 0) {
            throw new MessageFormatException("body has trailing bytes");
        }
        return message;
    }

    private static int unread(Object body) throws JMSException {
        return (Integer) call(body, "readableBytes");
    }

    /** See {@link Provider#untypedBody}. */
    static byte[] untypedBody(Object core) throws JMSException {
        Object body = call(core, "getBodyBuffer");
        call(body, "resetReaderIndex");
        byte[] bytes = new byte[unread(body)];
        byte kind = (Byte) call(core, "getType");
        if (bytes.length > 0 && kind != UNTYPED) {
            throw new MessageFormatException(
                    "body is not what JMS expects of its core message type: type=" + kind + " size=" + bytes.length);
        }
        call(body, "readBytes", (Object) bytes);
        return bytes.length == 0 ? null : bytes;
    }

    static Map<String, Object> properties(Object core) throws JMSException {
        Map<String, Object> properties = new LinkedHashMap<>();
        for (Object key : (Collection<?>) call(core, "getPropertyNames")) {
            String name = key.toString();
            if (!HEADERS.contains(name) && !name.startsWith("_AMQ_ROUTE_TO")) {
                Object value = call(core, "getObjectProperty", name);
                properties.put(
                        JMS_NAMES.getOrDefault(name, name), value instanceof CharSequence ? value.toString() : value);
            }
        }
        if (isFromAmqp(core)) {
            properties.remove(AMQP_MESSAGE_ID);
            properties.compute(BODY_SECTION, (_, _) -> bodySection(properties));
        } else if (isFromStomp(core, properties)) {
            properties.keySet().removeAll(STOMP_HEADERS);
        }
        return properties;
    }

    private static boolean isFromAmqp(Object core) throws JMSException {
        for (String marker : AMQP_MARKERS) {
            if ((Boolean) call(core, "containsProperty", marker)) {
                return true;
            }
        }
        return false;
    }

    /** Null if the message's JMS type implies it. */
    private static String bodySection(Map<String, Object> properties) {
        if (properties.get(AMQP_ENCODING) instanceof Number encoding) {
            return properties.containsKey(AMQP_JMS_TYPE) ? null : BODY_SECTIONS.get(encoding.intValue());
        }
        return "encoded";
    }

    /** The broker leaves no marker, but such a message has no JMS id, and names the address that it was sent to. */
    private static boolean isFromStomp(Object core, Map<String, Object> properties) throws JMSException {
        return properties.get("destination") instanceof String destination
                && call(core, "getUserID") == null
                && destination.endsWith(
                        String.valueOf(properties.getOrDefault("_AMQ_ORIG_ADDRESS", call(core, "getAddress"))));
    }

    /** Unless an AMQP message's id is a UUID, the broker makes up another {@code JMSMessageID} for each delivery. */
    static String messageId(Message message) throws JMSException {
        return isFromAmqp(call(message, "getCoreMessage"))
                ? message.getStringProperty(AMQP_MESSAGE_ID)
                : message.getJMSMessageID();
    }
}
