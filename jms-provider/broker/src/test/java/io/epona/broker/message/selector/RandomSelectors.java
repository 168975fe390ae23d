package io.epona.broker.message.selector;

import io.epona.buffer.NioBuffer;
import java.util.List;
import java.util.Random;

/** Draws selectors and messages from few values, among them numbers that are equal only after promotion. */
public final class RandomSelectors {
    private static final List<Object> VALUES = List.of(
            "x", "y", "z", "1", "é", "", true, 0, -0.0, 1, 1L, 1f, (byte) 2, 0.1f, 0.1, 16_777_217, 0x1p24f, 0x1p53);
    private static final List<String> LITERALS =
            List.of("'x' 'y' '1' 'é' '' TRUE 0 1 1.0 2L 0.1 0.1f 16777217 16777216f 9007199254740993".split(" "));
    private static final List<String> TEXTS = List.of("x", "y", "z");
    private static final List<String> PROPERTIES = List.of("a", "b");
    private static final List<String> TEXT_FIELDS = List.of("a", "JMSCorrelationID", "JMSMessageID", "JMSType");

    private final Random random;

    public RandomSelectors(Random random) {
        this.random = random;
    }

    public static MessageSelector parse(String text) {
        try {
            return MessageSelector.parse(text);
        } catch (SelectorSyntaxException e) {
            throw new AssertionError(text, e);
        }
    }

    public static NioBuffer encode(SampleMessage message) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(message.bytes());
        return buffer;
    }

    public String selector() {
        return switch (random.nextInt(12)) {
            case 0 -> "(" + selector() + " AND " + selector() + ")";
            case 1 -> "(" + selector() + " OR " + selector() + ")";
            case 2 -> pick(List.of("NOT (" + selector() + ")", "a > 0", "b IS NULL", "a NOT IN ('x')", "b <> 1"));
            case 3 -> pick(LITERALS) + " = " + pick(PROPERTIES);
            case 4, 5 -> pick(TEXT_FIELDS) + " IN ('" + pick(TEXTS) + "', '" + pick(TEXTS) + "')";
            case 6, 7, 8 -> pick(TEXT_FIELDS) + " = '" + pick(TEXTS) + "'";
            default -> pick(PROPERTIES) + " = " + pick(LITERALS);
        };
    }

    /** A few messages have a wrong byte, which may make some of their fields unreadable. */
    public NioBuffer message() {
        SampleMessage message = new SampleMessage().texts(textOrNull(), textOrNull(), textOrNull());
        for (String property : PROPERTIES) {
            if (random.nextInt(5) > 0) {
                message.with(property, pick(VALUES));
            }
        }
        NioBuffer encoded = encode(message);
        if (random.nextInt(30) == 0) {
            encoded.putByte(random.nextInt(encoded.capacity()), Byte.MAX_VALUE);
        }
        return encoded;
    }

    private String textOrNull() {
        return random.nextBoolean() ? null : pick(TEXTS);
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
