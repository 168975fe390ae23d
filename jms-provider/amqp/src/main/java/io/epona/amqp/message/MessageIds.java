package io.epona.amqp.message;

import io.epona.protocol.message.CorrelationIds;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.apache.qpid.protonj2.types.UnsignedLong;

/** Translates message and correlation ids. JMS has only strings, so a prefix tells any other AMQP type. */
final class MessageIds {
    private static final String JMS_PREFIX = "ID:";
    private static final String ANY_TYPE = "ID:AMQP_";
    private static final String UUID_TYPE = "ID:AMQP_UUID:";
    private static final String ULONG_TYPE = "ID:AMQP_ULONG:";
    private static final String BINARY_TYPE = CorrelationIds.BINARY_PREFIX;
    private static final String STRING_TYPE = "ID:AMQP_STRING:";
    private static final String NO_PREFIX = "ID:AMQP_NO_PREFIX:";
    private static final List<String> TYPES = List.of(UUID_TYPE, ULONG_TYPE, BINARY_TYPE, STRING_TYPE, NO_PREFIX);

    private MessageIds() {}

    /** The JMSMessageID; null for null, and for a type that AMQP does not allow for ids. */
    static String toMessageId(Object id) {
        return id instanceof String text && !text.startsWith(JMS_PREFIX) ? NO_PREFIX + text : toCorrelationId(id);
    }

    /** As {@link #toMessageId}, but an application's own string stays as it is. */
    static String toCorrelationId(Object id) {
        return switch (id) {
            case String text -> typeOf(text).isEmpty() ? text : STRING_TYPE + text;
            case UUID uuid -> UUID_TYPE + uuid;
            case UnsignedLong number -> ULONG_TYPE + Long.toUnsignedString(number.longValue());
            case byte[] bytes -> CorrelationIds.toHexadecimal(bytes);
            case null, default -> null;
        };
    }

    /** The inverse of both. */
    static Object toAmqp(String id) {
        String type = id == null ? "" : typeOf(id);
        if (type.isEmpty()) {
            return id;
        }
        String value = id.substring(type.length());
        try {
            return switch (type) {
                case UUID_TYPE -> UUID.fromString(value);
                case ULONG_TYPE -> new UnsignedLong(Long.parseUnsignedLong(value));
                case BINARY_TYPE -> HexFormat.of().parseHex(value);
                default -> value;
            };
        } catch (IllegalArgumentException _) {
            // A JMS application can set any correlation id, and its message must still be delivered.
            return id;
        }
    }

    private static String typeOf(String id) {
        return id.startsWith(ANY_TYPE)
                ? TYPES.stream().filter(id::startsWith).findFirst().orElse("")
                : "";
    }
}
