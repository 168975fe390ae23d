package io.epona.broker.message.selector;

/** The type of an expression as known at parse time. */
enum SelectorStaticType {
    BOOLEAN("a condition"),
    NUMBER("a number"),
    TEXT("a text"),
    /** A property may hold anything. */
    ANY("a property");

    private final String description;

    SelectorStaticType(String description) {
        this.description = description;
    }

    /** For errors. */
    String description() {
        return description;
    }

    boolean mayBe(SelectorStaticType other) {
        return this == ANY || this == other;
    }
}
