package io.epona.broker.message.selector;

/** The runtime type of a selector value. Numeric types are in the order of Java's numeric promotion. */
enum SelectorValueType {
    /** No value; for a condition, unknown. */
    NULL,
    BOOLEAN,
    TEXT,
    INT,
    LONG,
    FLOAT,
    DOUBLE;

    boolean isNumber() {
        return compareTo(INT) >= 0;
    }

    /** The result of Java's binary numeric promotion. */
    static SelectorValueType promoted(SelectorValueType left, SelectorValueType right) {
        return left.compareTo(right) >= 0 ? left : right;
    }
}
