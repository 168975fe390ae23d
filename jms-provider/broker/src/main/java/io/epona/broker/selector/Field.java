package io.epona.broker.selector;

/**
 * A reference to a header field or property.
 *
 * @param number its index in {@link MessageFields}
 */
record Field(String name, int number, StaticType type) implements Expression {
    @Override
    public void evaluate(MessageFields message, Value result) {
        message.load(number, result);
    }
}
