package io.epona.broker.selector;

/** {@code NOT}: unknown if the operand is unknown or not boolean. */
record Not(Expression operand) implements Expression {
    @Override
    public void evaluate(MessageFields message, Value result) {
        operand.evaluate(message, result);
        if (result.type() == ValueType.BOOLEAN) {
            result.setBoolean(result.isFalse());
        } else {
            result.setNull();
        }
    }

    @Override
    public StaticType type() {
        return StaticType.BOOLEAN;
    }
}
