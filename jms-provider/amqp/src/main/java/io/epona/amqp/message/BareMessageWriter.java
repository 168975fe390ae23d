package io.epona.amqp.message;

import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.gateway.message.Utf8Check;
import io.epona.gateway.message.Values;
import io.epona.protocol.message.SenderProperties;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Writes the properties, application properties and body of a message that did not come from AMQP, as Qpid JMS would.
 */
final class BareMessageWriter {
    private static final int PROPERTIES_FIELDS = 13;

    /** Java's serialized form of null. */
    private static final byte[] NULL_OBJECT = {(byte) 0xAC, (byte) 0xED, 0x00, 0x05, 0x70};

    private final AmqpWriter out;

    BareMessageWriter(AmqpWriter out) {
        this.out = out;
    }

    /**
     * Returns what the writer holds, followed by the bare message. Takes properties out of the message.
     *
     * @param body empty if the message has none
     */
    Payload finishWith(GatewayMessage message, ByteBuffer body, BodySection section) throws InvalidMessageException {
        writeProperties(message, section);
        // These are annotations only: a client that forwards the bare message must not pass them on.
        message.properties().keySet().removeAll(GatewayMessage.DELIVERY_PROPERTIES);
        message.properties().remove(SenderProperties.STAMP);
        if (!message.properties().isEmpty()) {
            out.section(Section.APPLICATION_PROPERTIES);
            writeMap(message.properties());
        }
        if (section == BodySection.ENCODED || section == BodySection.NONE) {
            return out.finish(body);
        } else if (section == BodySection.DATA && message.bodyKind() == BodyKind.TEXT) {
            return finishWith(Section.DATA, FormatCode.BINARY8, wellFormed(body));
        }
        boolean hasBody = message.body() != null;
        boolean isValue = section == BodySection.VALUE;
        Section binary = isValue ? Section.VALUE : Section.DATA;
        return switch (message.bodyKind()) {
            case TEXT -> hasBody ? finishWith(Section.VALUE, FormatCode.STRING8, wellFormed(body)) : finishWithNull();
            case BYTES -> finishWith(binary, FormatCode.BINARY8, body);
            case OBJECT -> finishWith(binary, FormatCode.BINARY8, hasBody ? body : ByteBuffer.wrap(NULL_OBJECT));
            case MAP -> finishWithMap(Values.decodeMap(body));
            case STREAM -> finishWithList(isValue ? Section.VALUE : Section.SEQUENCE, Values.decodeList(body));
            default -> finishWithNull();
        };
    }

    private void writeProperties(GatewayMessage message, BodySection section) {
        Map<String, Object> properties = message.properties();
        out.section(Section.PROPERTIES);
        int list = out.begin(FormatCode.LIST32);
        out.value(MessageIds.toAmqp(message.messageId()));
        String userId = take(properties, SenderProperties.USER_ID, String.class);
        out.value(userId == null ? null : userId.getBytes(StandardCharsets.UTF_8));
        out.value(AmqpAddresses.format(message.destination()));
        out.value(message.type());
        out.value(message.replyTo() == null ? null : AmqpAddresses.format(message.replyTo()));
        byte[] binaryId = message.correlationIdBytes();
        out.value(binaryId != null ? binaryId : MessageIds.toAmqp(message.correlationId()));
        writeContentFields(message.bodyKind(), section, properties);
        out.timestamp(message.expirationMs());
        out.timestamp(message.timestampMs());
        out.value(take(properties, GatewayMessage.GROUP_ID, String.class));
        Integer sequence = take(properties, GatewayMessage.GROUP_SEQUENCE, Integer.class);
        if (sequence == null) {
            out.value(null);
        } else {
            out.uint(sequence);
        }
        out.value(take(properties, JmsMapping.REPLY_TO_GROUP_ID, String.class));
        out.end(list, PROPERTIES_FIELDS);
    }

    /** By default, only a data section has a content type and an encoding. */
    private void writeContentFields(BodyKind kind, BodySection section, Map<String, Object> properties) {
        if (section != BodySection.DEFAULT) {
            String type = takeSymbol(properties, GatewayMessage.CONTENT_TYPE);
            out.symbol(type == null && kind == BodyKind.OBJECT ? ContentTypes.SERIALIZED_OBJECT : type);
            out.symbol(takeSymbol(properties, GatewayMessage.CONTENT_ENCODING));
        } else if (kind == BodyKind.BYTES) {
            out.symbol(Objects.requireNonNullElse(
                    takeSymbol(properties, GatewayMessage.CONTENT_TYPE), ContentTypes.BYTES));
            out.symbol(takeSymbol(properties, GatewayMessage.CONTENT_ENCODING));
        } else {
            out.symbol(kind == BodyKind.OBJECT ? ContentTypes.SERIALIZED_OBJECT : null);
            out.value(null);
        }
    }

    private static String takeSymbol(Map<String, Object> properties, String name) {
        boolean isAscii =
                properties.get(name) instanceof String text && text.chars().allMatch(c -> c < 0x80);
        return isAscii ? (String) properties.remove(name) : null;
    }

    /** Removes and returns a property; one of another type stays an application property. */
    private static <T> T take(Map<String, Object> properties, String name, Class<T> type) {
        return type.isInstance(properties.get(name)) ? type.cast(properties.remove(name)) : null;
    }

    /** A JMS text may have half of a surrogate pair, which AMQP clients refuse to decode. */
    private static ByteBuffer wellFormed(ByteBuffer utf8) {
        if (Utf8Check.isValid(utf8)) {
            return utf8;
        }
        String text = Utf8.decode(utf8.array(), utf8.arrayOffset() + utf8.position(), utf8.remaining());
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private void writeMap(Map<String, Object> values) {
        int map = out.begin(FormatCode.MAP32);
        values.forEach((name, value) -> {
            out.value(name);
            out.value(value);
        });
        out.end(map, 2 * values.size());
    }

    private Payload finishWith(Section section, int narrowCode, ByteBuffer content) {
        out.section(section);
        out.size(narrowCode, content.remaining());
        return out.finish(content);
    }

    private Payload finishWithNull() {
        out.section(Section.VALUE);
        out.value(null);
        return out.finish();
    }

    private Payload finishWithMap(Map<String, Object> values) {
        out.section(Section.VALUE);
        writeMap(values);
        return out.finish();
    }

    private Payload finishWithList(Section section, List<Object> values) {
        out.section(section);
        int list = out.begin(FormatCode.LIST32);
        values.forEach(out::value);
        out.end(list, values.size());
        return out.finish();
    }
}
