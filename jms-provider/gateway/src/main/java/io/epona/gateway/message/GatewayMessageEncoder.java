package io.epona.gateway.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.message.UnencodableMessageException;
import io.epona.protocol.text.JmsNameValidator;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * Validates and encodes a message. The core ends the connection for a malformed one, so none may get past this class.
 */
final class GatewayMessageEncoder {
    // Enough for the headers of most messages, and for most properties.
    private static final int HEADERS_LENGTH = 256;
    private static final int PROPERTY_LENGTH = 64;

    private GatewayMessageEncoder() {}

    static byte[] encode(GatewayMessage message) throws InvalidMessageException {
        try {
            ByteBuffer envelope = orEmpty(message.envelope());
            int capacity =
                    HEADERS_LENGTH + PROPERTY_LENGTH * message.properties().size() + envelope.remaining();
            MessageWriter out =
                    new MessageWriter().begin(NioBuffer.growable(capacity), 0, Protocol.HIGHEST_MESSAGE_LIMIT);
            putHeaders(out, message);
            putProperties(out, message.properties(), envelope);
            byte[] encoded = out.finishInArray(checkedBody(message));
            out.requireSendable(encoded.length);
            return encoded;
        } catch (UnencodableMessageException e) {
            throw new InvalidMessageException(e.getMessage());
        }
    }

    private static void putHeaders(MessageWriter out, GatewayMessage message) throws InvalidMessageException {
        out.priority(message.priority())
                .persistent(message.isPersistent())
                .delayed(message.isDelayed())
                .bodyKind(message.bodyKind().value())
                .timestampMs(message.timestampMs() != 0, message.timestampMs())
                .expirationMs(message.expirationMs())
                .deliveryTimeMs(message.deliveryTimeMs())
                .put(MessagePart.DESTINATION, nameOf("destination", message.destination()))
                .destinationKind(message.destination().kind())
                .putText(MessagePart.MESSAGE_ID, message.messageId());
        if (message.correlationIdBytes() == null) {
            out.putText(MessagePart.CORRELATION_ID, message.correlationId());
        } else {
            out.correlationIdIsBytes(true).put(MessagePart.CORRELATION_ID, message.correlationIdBytes());
        }
        out.putText(MessagePart.TYPE, message.type());
        Address replyTo = message.replyTo();
        if (replyTo != null) {
            out.replyToKind(replyTo.kind() == DestinationKind.TOPIC ? DestinationKind.TOPIC : DestinationKind.QUEUE)
                    .put(MessagePart.REPLY_TO, nameOf("reply-to address", replyTo));
        }
    }

    private static byte[] nameOf(String field, Address address) throws InvalidMessageException {
        String problem = JmsNameValidator.findProblem(address == null ? null : address.name());
        if (problem != null) {
            throw new InvalidMessageException(field + " " + problem);
        }
        return Utf8.encode(address.name());
    }

    private static void putProperties(MessageWriter out, Map<String, Object> properties, ByteBuffer envelope)
            throws InvalidMessageException {
        int count = properties.size();
        for (String name : GatewayMessage.DELIVERY_PROPERTIES) {
            count -= properties.containsKey(name) ? 1 : 0;
        }
        // An envelope follows the values, so it needs them even if there are none.
        if (count == 0 && !envelope.hasRemaining()) {
            return;
        }
        out.beginValues(MessagePart.PROPERTIES, count);
        for (Map.Entry<String, Object> property : properties.entrySet()) {
            String name = property.getKey();
            if (name == null || name.isEmpty()) {
                throw new InvalidMessageException("property has no name: name=" + name);
            } else if (count == properties.size() || !GatewayMessage.DELIVERY_PROPERTIES.contains(name)) {
                out.putValue(Utf8.encode(name), typed(name, property.getValue()));
            }
        }
        out.putEnvelope(envelope.array(), envelope.arrayOffset() + envelope.position(), envelope.remaining())
                .endValues()
                .durability(durabilityOf(properties.get(Durability.PROPERTY)))
                .grouped(properties.get(GatewayMessage.GROUP_ID) != null);
    }

    private static Durability durabilityOf(Object label) throws InvalidMessageException {
        if (label == null) {
            return null;
        }
        return Durability.named(label.toString())
                .orElseThrow(() -> new InvalidMessageException("unknown durability: property=" + Durability.PROPERTY
                        + " value=" + excerpt(label) + " allowed=" + Durability.labels()));
    }

    /** Gives the properties of a group the types that JMS prescribes. */
    private static Object typed(String name, Object value) throws InvalidMessageException {
        if (value instanceof Character || value instanceof byte[]) {
            throw new InvalidMessageException("class of the property is not supported: name=" + excerpt(name)
                    + " class=" + value.getClass().getSimpleName());
        } else if (name.equals(GatewayMessage.GROUP_SEQUENCE)) {
            try {
                return Integer.valueOf(String.valueOf(value));
            } catch (NumberFormatException _) {
                throw new InvalidMessageException("property is not an int: name=" + name + " value=" + excerpt(value));
            }
        }
        return value != null && name.equals(GatewayMessage.GROUP_ID) ? value.toString() : value;
    }

    /** Returns null if there is none. A bytes, map or stream message always has a body. */
    private static ByteBuffer checkedBody(GatewayMessage message) throws InvalidMessageException {
        BodyKind kind = message.bodyKind();
        ByteBuffer body = orEmpty(message.body());
        if (kind == BodyKind.NULL_VAL || kind == BodyKind.EMPTY && body.hasRemaining()) {
            throw new InvalidMessageException(
                    "body does not match its kind: kind=" + kind + " length=" + body.remaining());
        } else if (kind == BodyKind.MAP || kind == BodyKind.STREAM) {
            Values.check(body.slice());
        }
        return switch (kind) {
            case BYTES, MAP, STREAM -> body;
            case TEXT, OBJECT -> message.body();
            default -> null;
        };
    }

    private static ByteBuffer orEmpty(ByteBuffer buffer) {
        return buffer == null ? ByteBuffer.allocate(0) : buffer;
    }

    private static String excerpt(Object value) {
        return Utf8.truncate(String.valueOf(value), 64);
    }
}
