package io.epona.broker.message.selector;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;

/**
 * A JMS message selector: a condition on header fields and properties. Evaluation allocates nothing and never reads the
 * body.
 *
 * <p>Arithmetic and numeric comparison follow Java. Properties are never converted: a string is neither equal nor
 * unequal to a number. Integer division by zero and arithmetic on non-numbers yield null. JMSXDeliveryCount is null
 * too, because it is set on delivery.
 */
public final class MessageSelector {
    /** The maximum length in characters. The UTF-8 form must also fit its frame field. */
    public static final int MAX_LENGTH = 65_534;

    /** The selector itself with its readers, and a consumer's filter and cursor. */
    private static final int FIXED_BYTES = 768;

    /** The reference to a property, its value, and its name as a string and in UTF-8, without the characters. */
    private static final int PROPERTY_BYTES = 160;

    private static final int PROPERTY_CHARACTER_BYTES = 5;

    private final String text;
    private final long heapBytes;
    private final SelectorExpression condition;
    private final SelectorFieldReader fields;
    private final boolean usesDeliveryCount;
    private final SelectorValue result = new SelectorValue();

    private MessageSelector(String text, SelectorExpression condition, Collection<String> propertyNames) {
        this.text = text;
        this.condition = condition;
        long bytes = FIXED_BYTES + (long) Character.BYTES * text.length() + condition.heapBytes();
        for (String name : propertyNames) {
            bytes += PROPERTY_BYTES + (long) PROPERTY_CHARACTER_BYTES * name.length();
        }
        this.heapBytes = bytes;
        this.fields = new SelectorFieldReader(propertyNames);
        this.usesDeliveryCount = propertyNames.contains("JMSXDeliveryCount");
    }

    /**
     * Parses a selector.
     *
     * @param text must not be empty; the caller handles the absence of a selector
     * @throws SelectorSyntaxException if it is invalid, longer than {@link #MAX_LENGTH}, or nested too deeply
     */
    public static MessageSelector parse(String text) throws SelectorSyntaxException {
        if (text.length() > MAX_LENGTH) {
            throw new SelectorSyntaxException(
                    MAX_LENGTH + 1, "selector too long: length=" + text.length() + " limit=" + MAX_LENGTH);
        }
        SelectorParser parser = new SelectorParser(text);
        SelectorExpression condition = parser.parse();
        return new MessageSelector(text, condition, parser.propertyNames());
    }

    /** The source text. */
    public String text() {
        return text;
    }

    /** The heap that a selector takes, which is from 3 to over 100 times its length; 0 for null. */
    public static long heapBytesOf(MessageSelector selector) {
        return selector == null ? 0 : selector.heapBytes;
    }

    /** Whether it refers to JMSXDeliveryCount. */
    public boolean usesDeliveryCount() {
        return usesDeliveryCount;
    }

    /**
     * Necessary conditions for a match: a matching message satisfies at least one equality of every list. Empty if none
     * can be derived.
     *
     * @param isUseful whether the caller can use conditions on a field
     */
    public List<List<SelectorEqualityCondition>> requiredEqualities(Predicate<String> isUseful) {
        return condition.requiredEqualities(isUseful);
    }

    /** Whether an encoded message matches. False if the result is unknown or the properties are malformed. */
    public boolean matches(DirectBuffer buffer, int offset, int length) {
        try {
            fields.wrap(buffer, offset, length);
            condition.evaluate(fields, result);
            return result.isTrue();
        } catch (IndexOutOfBoundsException _) {
            // The message is malformed, so it matches no selector.
            return false;
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
