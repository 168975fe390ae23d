package io.epona.broker.message.selector;

/** The header fields that a selector may refer to. */
enum SelectorHeaderField {
    DELIVERY_MODE("JMSDeliveryMode", SelectorStaticType.TEXT),
    PRIORITY("JMSPriority", SelectorStaticType.NUMBER),
    MESSAGE_ID("JMSMessageID", SelectorStaticType.TEXT),
    TIMESTAMP("JMSTimestamp", SelectorStaticType.NUMBER),
    CORRELATION_ID("JMSCorrelationID", SelectorStaticType.TEXT),
    TYPE("JMSType", SelectorStaticType.TEXT);

    private static final SelectorHeaderField[] FIELDS = values();

    private final String fieldName;
    private final SelectorStaticType type;

    SelectorHeaderField(String fieldName, SelectorStaticType type) {
        this.fieldName = fieldName;
        this.type = type;
    }

    String fieldName() {
        return fieldName;
    }

    SelectorStaticType type() {
        return type;
    }

    static int count() {
        return FIELDS.length;
    }

    static SelectorHeaderField of(int ordinal) {
        return FIELDS[ordinal];
    }

    /** The field of this name, null if there is none. */
    static SelectorHeaderField named(String name) {
        for (SelectorHeaderField field : FIELDS) {
            if (field.fieldName.equals(name)) {
                return field;
            }
        }
        return null;
    }

    /** Whether a name is reserved for header fields: it starts with JMS, but not with JMSX or JMS_. */
    static boolean isReserved(String name) {
        return name.startsWith("JMS") && !name.startsWith("JMSX") && !name.startsWith("JMS_");
    }
}
