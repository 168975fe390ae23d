package io.epona.jms.message;

import jakarta.jms.JMSException;
import java.util.Locale;

/**
 * Validates property names: they must be selector identifiers. Those that begin with JMS are accepted, as in ActiveMQ.
 */
final class PropertyNameValidator {
    static final String DELIVERY_COUNT = "JMSXDeliveryCount";

    /** Whether a received message is the first of its group that its consumer got. */
    static final String FIRST_IN_GROUP = "JMS_Epona_FirstInGroup";

    /** Set by the broker on the copy that a replay makes. */
    static final String REPLAYED = "JMS_Epona_Replayed";

    /** The destination whose history a replay has copied a message from. */
    static final String REPLAYED_FROM = "JMS_Epona_ReplayedFrom";

    /** Set by the broker on the first message that a subscription gets after a gap in its topic's history. */
    static final String HISTORY_GAP = "JMS_Epona_HistoryGap";

    /** Names the destination from which a route has copied a message. */
    static final String ROUTED_FROM = "JMS_Epona_RoutedFrom";

    static final String GROUP_ID = "JMSXGroupID";
    static final String GROUP_SEQUENCE = "JMSXGroupSeq";

    /** The keywords of selectors, indexed by their length. */
    private static final String[][] SELECTOR_WORDS = {
        {}, {}, {"OR", "IN", "IS"}, {"NOT", "AND"}, {"NULL", "TRUE", "LIKE"}, {"FALSE"}, {"ESCAPE"}, {"BETWEEN"}
    };

    private PropertyNameValidator() {}

    /**
     * Converts the value of JMSXGroupID or JMSXGroupSeq to the type that the specification prescribes; other values are
     * unchanged.
     *
     * @throws JMSException if the value cannot be converted
     */
    static Object typed(String name, Object value) throws JMSException {
        if (GROUP_SEQUENCE.equals(name)) {
            return requireInt(name, value);
        }
        return GROUP_ID.equals(name) && value != null ? value.toString() : value;
    }

    private static int requireInt(String name, Object value) throws JMSException {
        try {
            return JmsTypeConversion.toInt(value);
        } catch (NumberFormatException e) {
            throw MessageExceptionFactory.invalid("property is not an int: name=" + name + " value=" + value);
        }
    }

    /**
     * @throws IllegalArgumentException if the name is null or empty
     * @throws JMSException if a selector could not refer to the property
     */
    static void requireSettable(String name) throws JMSException {
        if (name == null || name.isEmpty()) {
            throw new IllegalArgumentException("property has no name: name=" + name);
        } else if (!isIdentifier(name)) {
            throw MessageExceptionFactory.invalid("property name is not an identifier: name=" + name);
        }
    }

    private static boolean isIdentifier(String name) {
        if (!Character.isJavaIdentifierStart(name.charAt(0))) {
            return false;
        }
        for (int i = 1; i < name.length(); i++) {
            char c = name.charAt(i);
            if ((c < 'a' || c > 'z') && !Character.isJavaIdentifierPart(c)) {
                return false;
            }
        }
        return !isSelectorWord(name);
    }

    private static boolean isSelectorWord(String name) {
        if (name.length() >= SELECTOR_WORDS.length) {
            return false;
        }
        for (String word : SELECTOR_WORDS[name.length()]) {
            // Upper case decides, as in a selector. It allocates, so the other comparisons come first.
            if (word.charAt(0) == Character.toUpperCase(name.charAt(0))
                    && word.equalsIgnoreCase(name)
                    && word.equals(name.toUpperCase(Locale.ROOT))) {
                return true;
            }
        }
        return false;
    }
}
