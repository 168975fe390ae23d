package io.epona.broker.message.selector;

/** Unary plus or minus: null if the operand is not numeric. */
record SignExpression(boolean isNegative, SelectorExpression operand) implements SelectorExpression {
    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        operand.evaluate(fields, result);
        switch (result.type()) {
            case INT, LONG -> result.setInteger(result.type(), isNegative ? -result.integer() : result.integer());
            case FLOAT, DOUBLE -> {
                double number = result.floatingPoint(result.type());
                result.setFloatingPoint(result.type(), isNegative ? -number : number);
            }
            default -> result.setNull();
        }
    }

    @Override
    public SelectorStaticType type() {
        return SelectorStaticType.NUMBER;
    }

    @Override
    public long heapBytes() {
        return NODE_BYTES + operand.heapBytes();
    }
}
