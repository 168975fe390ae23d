package io.epona.jms.message;

import io.epona.protocol.message.TypedValueCodec;
import io.epona.protocol.wire.ValueKind;
import jakarta.jms.JMSException;

/**
 * The specification's type conversion table for properties, maps and streams.
 *
 * <p>Null and strings are converted like the target type's {@code valueOf(String)}, which may throw a {@link
 * NumberFormatException} or, for float and double, a {@link NullPointerException}. Conversions that the table does not
 * list throw a {@link jakarta.jms.MessageFormatException}.
 */
final class JmsTypeConversion {
    private JmsTypeConversion() {}

    static boolean toBoolean(Object value) throws JMSException {
        return value instanceof Boolean flag ? flag : Boolean.parseBoolean(text(value, "boolean"));
    }

    static byte toByte(Object value) throws JMSException {
        return value instanceof Byte number ? number : Byte.parseByte(text(value, "byte"));
    }

    static short toShort(Object value) throws JMSException {
        if (value instanceof Short || value instanceof Byte) {
            return ((Number) value).shortValue();
        }
        return Short.parseShort(text(value, "short"));
    }

    static char toChar(Object value) throws JMSException {
        if (value instanceof Character character) {
            return character;
        } else if (value == null) {
            throw new NullPointerException("null cannot be read as a char");
        }
        throw refused(value, "char");
    }

    static int toInt(Object value) throws JMSException {
        if (value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return ((Number) value).intValue();
        }
        return Integer.parseInt(text(value, "int"));
    }

    static long toLong(Object value) throws JMSException {
        if (value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte) {
            return ((Number) value).longValue();
        }
        return Long.parseLong(text(value, "long"));
    }

    static float toFloat(Object value) throws JMSException {
        return value instanceof Float number ? number : Float.parseFloat(text(value, "float"));
    }

    static double toDouble(Object value) throws JMSException {
        if (value instanceof Double || value instanceof Float) {
            return ((Number) value).doubleValue();
        }
        return Double.parseDouble(text(value, "double"));
    }

    static String toText(Object value) throws JMSException {
        if (value instanceof byte[]) {
            throw refused(value, "String");
        }
        return value == null ? null : value.toString();
    }

    /** The array itself, not a copy. */
    static byte[] toBytes(Object value) throws JMSException {
        if (value == null || value instanceof byte[]) {
            return (byte[]) value;
        }
        throw refused(value, "byte[]");
    }

    /** Returns a defensive copy of a byte array; all other values are immutable. */
    static Object defensiveCopy(Object value) {
        return value instanceof byte[] bytes ? bytes.clone() : value;
    }

    /** Checks that a map or stream can hold the value, and returns a defensive copy. */
    static Object requireValue(Object value) throws JMSException {
        if (TypedValueCodec.kindOf(value) == ValueKind.NULL_VAL) {
            throw MessageExceptionFactory.invalid("class of the value is not supported: class="
                    + value.getClass().getName());
        }
        return defensiveCopy(value);
    }

    private static String text(Object value, String type) throws JMSException {
        if (value == null || value instanceof String) {
            return (String) value;
        }
        throw refused(value, type);
    }

    private static JMSException refused(Object value, String type) {
        return MessageExceptionFactory.invalid("value cannot be read as this type: type=" + type + " class="
                + value.getClass().getSimpleName());
    }
}
