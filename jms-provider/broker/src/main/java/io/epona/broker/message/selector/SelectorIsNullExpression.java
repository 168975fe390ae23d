package io.epona.broker.message.selector;

/** {@code IS NULL}. */
record SelectorIsNullExpression(SelectorFieldReference field) implements SelectorExpression {
    @Override
    public void evaluate(SelectorFieldReader message, SelectorValue result) {
        field.evaluate(message, result);
        result.setBoolean(result.isNull());
    }

    @Override
    public SelectorStaticType type() {
        return SelectorStaticType.BOOLEAN;
    }
}
