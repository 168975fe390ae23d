package io.epona.broker.message.selector;

import io.epona.buffer.NioBuffer;
import java.nio.charset.StandardCharsets;

/** A literal in a selector. */
final class LiteralExpression implements SelectorExpression {
    private final SelectorValue value;
    private final SelectorStaticType type;

    private LiteralExpression(SelectorValue value, SelectorStaticType type) {
        this.value = value;
        this.type = type;
    }

    static LiteralExpression text(String text) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(encoded);
        SelectorValue value = new SelectorValue();
        value.setText(buffer, 0, encoded.length);
        return new LiteralExpression(value, SelectorStaticType.TEXT);
    }

    static LiteralExpression truth(boolean isTrue) {
        SelectorValue value = new SelectorValue();
        value.setBoolean(isTrue);
        return new LiteralExpression(value, SelectorStaticType.BOOLEAN);
    }

    /**
     * Parses a Java numeric literal with its Java type, except that an integer too large for an int is a long.
     *
     * @throws NumberFormatException if it is too large for its type
     */
    static LiteralExpression number(String digits, boolean isNegative) {
        String text = digits.replace("_", "");
        SelectorValue value = new SelectorValue();
        if (isFraction(text)) {
            setFraction(value, isNegative ? "-" + text : text);
        } else {
            setInteger(value, text, isNegative);
        }
        return new LiteralExpression(value, SelectorStaticType.NUMBER);
    }

    private static boolean isHexadecimal(String text) {
        return text.startsWith("0x") || text.startsWith("0X");
    }

    private static boolean isFraction(String text) {
        return !isHexadecimal(text) && text.chars().anyMatch(character -> ".eEfFdD".indexOf(character) >= 0);
    }

    private static void setFraction(SelectorValue value, String text) {
        boolean isFloat = text.endsWith("f") || text.endsWith("F");
        double number = isFloat ? Float.parseFloat(text) : Double.parseDouble(text);
        if (Double.isInfinite(number)) {
            throw new NumberFormatException("number too large: " + text);
        }
        value.setFloatingPoint(isFloat ? SelectorValueType.FLOAT : SelectorValueType.DOUBLE, number);
    }

    private static void setInteger(SelectorValue value, String text, boolean isNegative) {
        boolean isLong = text.endsWith("l") || text.endsWith("L");
        String digits = isLong ? text.substring(0, text.length() - 1) : text;
        int radix = radix(digits);
        if (radix == 10) {
            long number = Long.parseLong(isNegative ? "-" + digits : digits);
            boolean isInt = !isLong && number == (int) number;
            value.setInteger(isInt ? SelectorValueType.INT : SelectorValueType.LONG, number);
        } else {
            // As in Java, these literals are bit patterns: 0xFFFFFFFF is the int -1.
            long bits = Long.parseUnsignedLong(digits.substring(radix == 8 ? 1 : 2), radix);
            boolean isInt = !isLong && bits >>> Integer.SIZE == 0;
            long number = isInt ? (int) bits : bits;
            value.setInteger(isInt ? SelectorValueType.INT : SelectorValueType.LONG, isNegative ? -number : number);
        }
    }

    private static int radix(String digits) {
        if (isHexadecimal(digits)) {
            return 16;
        } else if (digits.startsWith("0b") || digits.startsWith("0B")) {
            return 2;
        }
        return digits.length() > 1 && digits.charAt(0) == '0' ? 8 : 10;
    }

    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        result.set(value);
    }

    @Override
    public SelectorStaticType type() {
        return type;
    }

    SelectorValue value() {
        return value;
    }

    /** The condition that a field equals this literal. */
    SelectorEqualityCondition equalityOf(SelectorFieldReference field) {
        return new SelectorEqualityCondition(field.name(), value.toObject());
    }

    @Override
    public long heapBytes() {
        return NODE_BYTES + value.literalBytes();
    }
}
