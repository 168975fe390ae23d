package io.epona.broker.message.selector;

import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;

/** A reusable holder of one value, so that evaluation allocates nothing. */
final class SelectorValue {
    /** The heap that an instance takes. */
    static final int BYTES = 48;

    /** The buffer of a literal text, without its content. */
    private static final int BUFFER_BYTES = 64;

    private SelectorValueType type = SelectorValueType.NULL;
    /** The value of a boolean (0 or 1), int or long. */
    private long integer;
    /** The value of a float or double. */
    private double floatingPoint;
    /** The UTF-8 bytes of a string. */
    private DirectBuffer text;

    private int textOffset;
    private int textLength;

    SelectorValueType type() {
        return type;
    }

    boolean isNull() {
        return type == SelectorValueType.NULL;
    }

    boolean isNumber() {
        return type.isNumber();
    }

    /** Whether the value is the boolean true; false for any other value or type. */
    boolean isTrue() {
        return type == SelectorValueType.BOOLEAN && integer != 0;
    }

    /** Whether it is the boolean false. */
    boolean isFalse() {
        return type == SelectorValueType.BOOLEAN && integer == 0;
    }

    void setNull() {
        type = SelectorValueType.NULL;
    }

    void setBoolean(boolean value) {
        type = SelectorValueType.BOOLEAN;
        integer = value ? 1 : 0;
    }

    /** @param numberType INT or LONG; the value is truncated to that type */
    void setInteger(SelectorValueType numberType, long value) {
        type = numberType;
        integer = numberType == SelectorValueType.INT ? (int) value : value;
    }

    /** @param numberType FLOAT or DOUBLE; the value is rounded to that type */
    void setFloatingPoint(SelectorValueType numberType, double value) {
        type = numberType;
        floatingPoint = numberType == SelectorValueType.FLOAT ? (float) value : value;
    }

    void setText(DirectBuffer buffer, int offset, int length) {
        type = SelectorValueType.TEXT;
        text = buffer;
        textOffset = offset;
        textLength = length;
    }

    void set(SelectorValue other) {
        type = other.type;
        integer = other.integer;
        floatingPoint = other.floatingPoint;
        text = other.text;
        textOffset = other.textOffset;
        textLength = other.textLength;
    }

    long integer() {
        return integer;
    }

    /** The number as Java would convert it to FLOAT or DOUBLE. */
    double floatingPoint(SelectorValueType numberType) {
        if (type == SelectorValueType.INT || type == SelectorValueType.LONG) {
            return numberType == SelectorValueType.FLOAT ? (float) integer : (double) integer;
        }
        return floatingPoint;
    }

    DirectBuffer text() {
        return text;
    }

    int textOffset() {
        return textOffset;
    }

    int textLength() {
        return textLength;
    }

    /** Whether two strings are equal. */
    boolean hasSameText(SelectorValue other) {
        if (textLength != other.textLength) {
            return false;
        }
        for (int i = 0; i < textLength; i++) {
            if (text.getByte(textOffset + i) != other.text.getByte(other.textOffset + i)) {
                return false;
            }
        }
        return true;
    }

    /** A boxed copy, or null. */
    Object toObject() {
        return switch (type) {
            case NULL -> null;
            case BOOLEAN -> isTrue();
            case INT, LONG -> integer;
            case FLOAT -> (float) floatingPoint;
            case DOUBLE -> floatingPoint;
            case TEXT -> {
                byte[] bytes = new byte[textLength];
                text.getBytes(textOffset, bytes);
                yield new String(bytes, StandardCharsets.UTF_8);
            }
        };
    }

    /** The heap that it takes as the value of a literal, which owns its text. */
    long literalBytes() {
        return BYTES + (type == SelectorValueType.TEXT ? BUFFER_BYTES + textLength : 0);
    }
}
