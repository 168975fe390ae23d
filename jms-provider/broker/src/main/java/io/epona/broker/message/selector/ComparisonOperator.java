package io.epona.broker.message.selector;

/** A comparison operator of a selector. */
enum ComparisonOperator {
    EQUAL,
    NOT_EQUAL,
    LESS,
    LESS_OR_EQUAL,
    GREATER,
    GREATER_OR_EQUAL;

    /** The operator with this symbol, or null. */
    static ComparisonOperator of(String symbol) {
        return switch (symbol) {
            case "=" -> EQUAL;
            case "<>" -> NOT_EQUAL;
            case "<" -> LESS;
            case "<=" -> LESS_OR_EQUAL;
            case ">" -> GREATER;
            case ">=" -> GREATER_OR_EQUAL;
            default -> null;
        };
    }

    /** Whether this is an ordering operator, which applies to numbers only. */
    boolean isOrder() {
        return this != EQUAL && this != NOT_EQUAL;
    }

    /**
     * Compares two values. The result is unknown if either is null, and false if their types are unlike.
     *
     * @param result may be one of the operands
     */
    void compare(SelectorValue left, SelectorValue right, SelectorValue result) {
        if (left.isNull() || right.isNull()) {
            result.setNull();
        } else if (left.isNumber() && right.isNumber()) {
            result.setBoolean(testNumbers(left, right));
        } else if (left.type() != right.type() || isOrder()) {
            result.setBoolean(false);
        } else {
            boolean isSame =
                    left.type() == SelectorValueType.TEXT ? left.hasSameText(right) : left.integer() == right.integer();
            result.setBoolean(isSame == (this == EQUAL));
        }
    }

    private boolean testNumbers(SelectorValue left, SelectorValue right) {
        SelectorValueType type = SelectorValueType.promoted(left.type(), right.type());
        return type == SelectorValueType.INT || type == SelectorValueType.LONG
                ? test(left.integer(), right.integer())
                : test(left.floatingPoint(type), right.floatingPoint(type));
    }

    private boolean test(long left, long right) {
        return switch (this) {
            case EQUAL -> left == right;
            case NOT_EQUAL -> left != right;
            case LESS -> left < right;
            case LESS_OR_EQUAL -> left <= right;
            case GREATER -> left > right;
            case GREATER_OR_EQUAL -> left >= right;
        };
    }

    private boolean test(double left, double right) {
        return switch (this) {
            case EQUAL -> left == right;
            case NOT_EQUAL -> left != right;
            case LESS -> left < right;
            case LESS_OR_EQUAL -> left <= right;
            case GREATER -> left > right;
            case GREATER_OR_EQUAL -> left >= right;
        };
    }
}
