package io.epona.broker.message.selector;

/**
 * A reference to a header field or property.
 *
 * @param number its index in {@link SelectorFieldReader}
 */
record SelectorFieldReference(String name, int number, SelectorStaticType type) implements SelectorExpression {
    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        fields.load(number, result);
    }
}
