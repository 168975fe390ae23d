package io.epona.broker.selector;

/** {@code [NOT] LIKE}: unknown if the field is null, false if it is not a string. */
record Like(Field field, LikePattern pattern, boolean isNegated) implements Expression {
    @Override
    public void evaluate(MessageFields message, Value result) {
        field.evaluate(message, result);
        if (!result.isNull()) {
            result.setBoolean(result.type() == ValueType.TEXT && pattern.matches(result) != isNegated);
        }
    }

    @Override
    public StaticType type() {
        return StaticType.BOOLEAN;
    }
}
