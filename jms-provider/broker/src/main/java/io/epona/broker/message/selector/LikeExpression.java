package io.epona.broker.message.selector;

/** {@code [NOT] LIKE}: unknown if the field is null, false if it is not a string. */
record LikeExpression(SelectorFieldReference field, SelectorLikePattern pattern, boolean isNegated)
        implements SelectorExpression {
    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        field.evaluate(fields, result);
        if (!result.isNull()) {
            result.setBoolean(result.type() == SelectorValueType.TEXT && pattern.matches(result) != isNegated);
        }
    }

    @Override
    public SelectorStaticType type() {
        return SelectorStaticType.BOOLEAN;
    }

    @Override
    public long heapBytes() {
        return 3 * NODE_BYTES + (long) Integer.BYTES * pattern.symbolCount() + field.heapBytes();
    }
}
