package io.epona.jms.message;

import jakarta.jms.JMSException;
import java.util.Locale;
import java.util.Set;

/** Validates property names: they must be selector identifiers, and not reserved for the provider. */
final class PropertyNameValidator {
    static final String DELIVERY_COUNT = "JMSXDeliveryCount";

    /** Whether a received message is the first of its group that its consumer got. */
    static final String FIRST_IN_GROUP = "JMS_Epona_FirstInGroup";

    static final String GROUP_ID = "JMSXGroupID";

    private static final Set<String> SELECTOR_WORDS =
            Set.of("NULL", "TRUE", "FALSE", "NOT", "AND", "OR", "BETWEEN", "LIKE", "IN", "IS", "ESCAPE");
    private static final String GROUP_SEQUENCE = "JMSXGroupSeq";
    private static final Set<String> SET_BY_CLIENTS = Set.of(GROUP_ID, GROUP_SEQUENCE);

    private PropertyNameValidator() {}

    /**
     * Converts the value of JMSXGroupID or JMSXGroupSeq to the type that the specification prescribes; other values are
     * unchanged.
     *
     * @throws JMSException if the value has the wrong type
     */
    static Object typed(String name, Object value) throws JMSException {
        if (GROUP_SEQUENCE.equals(name)) {
            return requireInt(name, value);
        } else if (GROUP_ID.equals(name) && value != null && !(value instanceof String)) {
            throw wrongType(name, value, "String");
        }
        return value;
    }

    private static Object requireInt(String name, Object value) throws JMSException {
        if (value instanceof Byte || value instanceof Short || value instanceof Integer) {
            return ((Number) value).intValue();
        }
        throw wrongType(name, value, "int");
    }

    private static JMSException wrongType(String name, Object value, String type) {
        return MessageExceptionFactory.invalid("property has the wrong type: name=" + name + " type=" + type + " class="
                + (value == null ? null : value.getClass().getName()));
    }

    /**
     * @throws IllegalArgumentException if the name is null or empty
     * @throws JMSException if a selector could not refer to the property, or the name is reserved
     */
    static void requireSettable(String name) throws JMSException {
        if (name == null || name.isEmpty()) {
            throw new IllegalArgumentException("property has no name: name=" + name);
        } else if (!isIdentifier(name)) {
            throw MessageExceptionFactory.invalid("property name is not an identifier: name=" + name);
        } else if (isReserved(name)) {
            throw MessageExceptionFactory.invalid("property name is reserved for the provider: name=" + name);
        }
    }

    /**
     * Whether the specification reserves the name: it starts with JMS, and is neither one of the two JMSX names that
     * clients set nor a provider-specific name (JMS_…), which a bridge must be able to forward.
     */
    static boolean isReserved(String name) {
        return name.startsWith("JMS") && !name.startsWith("JMS_") && !SET_BY_CLIENTS.contains(name);
    }

    private static boolean isIdentifier(String name) {
        if (!Character.isJavaIdentifierStart(name.charAt(0))) {
            return false;
        }
        for (int i = 1; i < name.length(); i++) {
            if (!Character.isJavaIdentifierPart(name.charAt(i))) {
                return false;
            }
        }
        return !isSelectorWord(name);
    }

    private static boolean isSelectorWord(String name) {
        // No keyword is longer, and upper-casing every name would allocate on each send.
        return name.length() <= "BETWEEN".length() && SELECTOR_WORDS.contains(name.toUpperCase(Locale.ROOT));
    }
}
