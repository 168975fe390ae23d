package io.epona.broker.selector;

/** {@code IS NULL}. */
record IsNull(Field field) implements Expression {
    @Override
    public void evaluate(MessageFields message, Value result) {
        field.evaluate(message, result);
        result.setBoolean(result.isNull());
    }

    @Override
    public StaticType type() {
        return StaticType.BOOLEAN;
    }
}
