package io.epona.broker.message.selector;

/** A binary arithmetic operator of a selector. */
enum ArithmeticOperator {
    PLUS,
    MINUS,
    TIMES,
    DIVIDED_BY;

    /** The operator with this symbol, or null. */
    static ArithmeticOperator of(String symbol) {
        return switch (symbol) {
            case "+" -> PLUS;
            case "-" -> MINUS;
            case "*" -> TIMES;
            case "/" -> DIVIDED_BY;
            default -> null;
        };
    }

    boolean isAdditive() {
        return this == PLUS || this == MINUS;
    }

    /**
     * Computes with Java semantics and stores the result in {@code left}. The result is null if an operand is not
     * numeric, or on integer division by zero.
     */
    void apply(SelectorValue left, SelectorValue right) {
        if (!left.isNumber() || !right.isNumber()) {
            left.setNull();
            return;
        }
        SelectorValueType type = SelectorValueType.promoted(left.type(), right.type());
        if (type == SelectorValueType.FLOAT || type == SelectorValueType.DOUBLE) {
            // Computing in double and rounding to float gives the same result as float arithmetic.
            left.setFloatingPoint(type, calculate(left.floatingPoint(type), right.floatingPoint(type)));
        } else if (this == DIVIDED_BY && right.integer() == 0) {
            left.setNull();
        } else {
            left.setInteger(type, calculate(left.integer(), right.integer()));
        }
    }

    private long calculate(long left, long right) {
        return switch (this) {
            case PLUS -> left + right;
            case MINUS -> left - right;
            case TIMES -> left * right;
            case DIVIDED_BY -> left / right;
        };
    }

    private double calculate(double left, double right) {
        return switch (this) {
            case PLUS -> left + right;
            case MINUS -> left - right;
            case TIMES -> left * right;
            case DIVIDED_BY -> left / right;
        };
    }
}
