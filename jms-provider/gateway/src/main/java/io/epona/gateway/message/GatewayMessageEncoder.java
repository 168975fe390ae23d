package io.epona.gateway.message;

import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.JmsNameValidator;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageFlagsEncoder;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/** Validates and encodes a message. The core ends the connection for a malformed one, so none may get past this class. */
final class GatewayMessageEncoder {
    private GatewayMessageEncoder() {}

    static byte[] encode(GatewayMessage message) throws InvalidMessageException {
        if (message.priority() < 0 || message.priority() > GatewayMessage.MAX_PRIORITY) {
            throw new InvalidMessageException(
                    "priority is out of range: priority=" + message.priority() + " minimum=0 maximum=9");
        }
        byte[][] texts = textsOf(message);
        Map<String, Object> properties = storedProperties(message.properties());
        ByteBuffer envelope = orEmpty(message.envelope());
        // An envelope follows the values, so it needs them even if there are none.
        byte[] values = properties.isEmpty() && !envelope.hasRemaining() ? Fields.EMPTY : Values.encode(properties);
        ByteBuffer body = checkedBody(message);
        long headersLength = Protocol.HEADER_LENGTH + MessageEncoder.BLOCK_LENGTH + Integer.BYTES;
        headersLength += (long) values.length + envelope.remaining();
        for (byte[] text : texts) {
            headersLength += Short.BYTES + text.length;
        }
        long length = headersLength + Integer.BYTES + body.remaining();
        if (length > Protocol.MAX_MESSAGE_LENGTH && headersLength + Integer.BYTES > Protocol.MAX_HEADERS_LENGTH) {
            throw new InvalidMessageException("headers and properties are too long for a message above 16 MiB: length="
                    + headersLength + " limit=" + Protocol.MAX_HEADERS_LENGTH);
        }
        ByteBuffer out = Fields.allocate(length);
        putBlock(out, message, flagsOf(message, properties));
        for (byte[] text : texts) {
            out.putShort((short) text.length).put(text);
        }
        out.putInt(values.length + envelope.remaining()).put(values).put(envelope);
        return out.putInt(body.remaining()).put(body).array();
    }

    private static byte[][] textsOf(GatewayMessage message) throws InvalidMessageException {
        return new byte[][] {
            nameOf("destination", message.destination()),
            Fields.shortText("messageId", message.messageId()),
            message.correlationIdBytes() == null
                    ? Fields.shortText("correlationId", message.correlationId())
                    : Fields.requireShort("correlationId", message.correlationIdBytes()),
            Fields.shortText("type", message.type()),
            message.replyTo() == null ? Fields.EMPTY : nameOf("reply-to address", message.replyTo())
        };
    }

    private static byte[] nameOf(String field, Address address) throws InvalidMessageException {
        String problem = JmsNameValidator.findProblem(address == null ? null : address.name());
        if (problem != null) {
            throw new InvalidMessageException(field + " " + problem);
        }
        return Utf8.encode(address.name());
    }

    private static void putBlock(ByteBuffer out, GatewayMessage message, short flags) {
        DestinationKind replyToKind = DestinationKind.NONE;
        if (message.replyTo() != null) {
            replyToKind =
                    message.replyTo().kind() == DestinationKind.TOPIC ? DestinationKind.TOPIC : DestinationKind.QUEUE;
        }
        Fields.putHeader(out, MessageEncoder.BLOCK_LENGTH, MessageEncoder.TEMPLATE_ID);
        out.putShort(flags).put((byte) message.priority()).put((byte)
                message.bodyKind().value());
        out.put((byte) message.destination().kind().value()).put((byte) replyToKind.value());
        out.putLong(message.timestampMs()).putLong(message.expirationMs()).putLong(message.deliveryTimeMs());
    }

    private static short flagsOf(GatewayMessage message, Map<String, Object> properties)
            throws InvalidMessageException {
        Durability durability = durabilityOf(properties.get(Durability.PROPERTY));
        boolean hasBinaryId = message.correlationIdBytes() != null;
        boolean hasBody =
                switch (message.bodyKind()) {
                    case BYTES, MAP, STREAM -> true;
                    case TEXT, OBJECT -> message.body() != null;
                    default -> false;
                };
        short flags = 0;
        flags = MessageFlagsEncoder.persistent(flags, message.isPersistent());
        flags = MessageFlagsEncoder.hasMessageId(flags, message.messageId() != null);
        flags = MessageFlagsEncoder.hasCorrelationId(flags, hasBinaryId || message.correlationId() != null);
        flags = MessageFlagsEncoder.correlationIdIsBytes(flags, hasBinaryId);
        flags = MessageFlagsEncoder.hasType(flags, message.type() != null);
        flags = MessageFlagsEncoder.hasBody(flags, hasBody);
        flags = MessageFlagsEncoder.hasTimestamp(flags, message.timestampMs() != 0);
        flags = MessageFlagsEncoder.asksForMemory(flags, durability == Durability.MEMORY);
        flags = MessageFlagsEncoder.asksForOs(flags, durability == Durability.OS);
        flags = MessageFlagsEncoder.asksForFsync(flags, durability == Durability.FSYNC);
        flags = MessageFlagsEncoder.delayed(flags, message.isDelayed());
        return MessageFlagsEncoder.grouped(flags, properties.get(GatewayMessage.GROUP_ID) != null);
    }

    private static Durability durabilityOf(Object label) throws InvalidMessageException {
        if (label == null) {
            return null;
        }
        return Durability.named(label.toString())
                .orElseThrow(() -> new InvalidMessageException("unknown durability: property=" + Durability.PROPERTY
                        + " value=" + excerpt(label) + " allowed=" + Durability.labels()));
    }

    private static Map<String, Object> storedProperties(Map<String, Object> properties) throws InvalidMessageException {
        if (properties.isEmpty()) {
            return properties;
        }
        Map<String, Object> stored = new LinkedHashMap<>();
        for (Map.Entry<String, Object> property : properties.entrySet()) {
            String name = property.getKey();
            if (name == null || name.isEmpty()) {
                throw new InvalidMessageException("property has no name: name=" + name);
            } else if (!GatewayMessage.DELIVERY_PROPERTIES.contains(name)) {
                stored.put(name, typed(name, property.getValue()));
            }
        }
        return stored;
    }

    /** Gives the properties of a group the types that JMS prescribes. */
    private static Object typed(String name, Object value) throws InvalidMessageException {
        if (value instanceof Character || value instanceof byte[]) {
            throw new InvalidMessageException("class of the property is not supported: name=" + excerpt(name)
                    + " class=" + value.getClass().getSimpleName());
        } else if (name.equals(GatewayMessage.GROUP_SEQUENCE)) {
            try {
                return Integer.valueOf(String.valueOf(value));
            } catch (NumberFormatException e) {
                throw new InvalidMessageException("property is not an int: name=" + name + " value=" + excerpt(value));
            }
        }
        return value != null && name.equals(GatewayMessage.GROUP_ID) ? value.toString() : value;
    }

    private static ByteBuffer checkedBody(GatewayMessage message) throws InvalidMessageException {
        BodyKind kind = message.bodyKind();
        ByteBuffer body = orEmpty(message.body());
        if (kind == BodyKind.NULL_VAL || kind == BodyKind.EMPTY && body.hasRemaining()) {
            throw new InvalidMessageException(
                    "body does not match its kind: kind=" + kind + " length=" + body.remaining());
        } else if (kind == BodyKind.MAP || kind == BodyKind.STREAM) {
            Values.decodeList(body.slice());
        }
        return body;
    }

    private static ByteBuffer orEmpty(ByteBuffer buffer) {
        return buffer == null ? ByteBuffer.wrap(Fields.EMPTY) : buffer;
    }

    private static String excerpt(Object value) {
        return Utf8.truncate(String.valueOf(value), 64);
    }
}
