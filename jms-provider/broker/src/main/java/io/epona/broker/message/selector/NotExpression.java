package io.epona.broker.message.selector;

/** {@code NOT}: unknown if the operand is unknown or not boolean. */
record NotExpression(SelectorExpression operand) implements SelectorExpression {
    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        operand.evaluate(fields, result);
        if (result.type() == SelectorValueType.BOOLEAN) {
            result.setBoolean(result.isFalse());
        } else {
            result.setNull();
        }
    }

    @Override
    public SelectorStaticType type() {
        return SelectorStaticType.BOOLEAN;
    }

    @Override
    public long heapBytes() {
        return NODE_BYTES + operand.heapBytes();
    }
}
