package io.epona.protocol.message;

/** The properties of ActiveMQ Classic and Artemis that have no effect in Epona. */
public enum ForeignPropertySyntax {
    CRON("AMQ_SCHEDULED_CRON", "create a schedule"),
    PERIOD("AMQ_SCHEDULED_PERIOD", "create a schedule"),
    REPEAT("AMQ_SCHEDULED_REPEAT", "create a schedule"),
    GROUP("_AMQ_GROUP_ID", "set JMSXGroupID"),
    LAST_VALUE("_AMQ_LVQ_NAME", "set the queue's lastValueKey to a property of your own");

    private static final ForeignPropertySyntax[] ALL = values();

    private final String property;
    private final String remedy;

    ForeignPropertySyntax(String property, String remedy) {
        this.property = property;
        this.remedy = remedy;
    }

    /** Returns null for any other property. */
    public static ForeignPropertySyntax of(String name) {
        for (ForeignPropertySyntax syntax : ALL) {
            if (syntax.property.equals(name)) {
                return syntax;
            }
        }
        return null;
    }

    /** Like {@link #of(String)}, for the reader's current property. One byte rules out nearly all names. */
    public static ForeignPropertySyntax of(ValueReader reader) {
        byte first = reader.nameLength() == 0 ? 0 : reader.buffer().getByte(reader.nameOffset());
        return first == 'A' || first == '_' ? of(reader.name()) : null;
    }

    public String property() {
        return property;
    }

    public String problem() {
        return "another broker's special property has no effect in Epona: property=" + property;
    }

    public String remedy() {
        return remedy;
    }
}
