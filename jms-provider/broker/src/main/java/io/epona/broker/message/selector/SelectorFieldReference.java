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

    /** All uses of a property share one reference, which {@link MessageSelector} counts. */
    @Override
    public long heapBytes() {
        return number < SelectorHeaderField.count() ? 3 * NODE_BYTES + name.length() : 0;
    }
}
