package io.epona.broker.message.selector;

/** {@code IS NULL}. */
record IsNullExpression(SelectorFieldReference field) implements SelectorExpression {
    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        field.evaluate(fields, result);
        result.setBoolean(result.isNull());
    }

    @Override
    public SelectorStaticType type() {
        return SelectorStaticType.BOOLEAN;
    }

    @Override
    public long heapBytes() {
        return NODE_BYTES + field.heapBytes();
    }
}
