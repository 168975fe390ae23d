package io.epona.broker.message.selector;

import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import org.agrona.DirectBuffer;

/** Lazily decodes the header fields and properties that a selector refers to. The body is never read. */
final class SelectorFieldReader {
    private static final SelectorValue PERSISTENT =
            LiteralExpression.text("PERSISTENT").value();
    private static final SelectorValue NON_PERSISTENT =
            LiteralExpression.text("NON_PERSISTENT").value();

    private final EncodedMessage message = new EncodedMessage();
    private final NamedPropertyDecoder properties;
    private boolean arePropertiesRead;

    /**
     * @param propertyNames the properties that the selector refers to, numbered from
     *     {@link SelectorHeaderField#count()}
     */
    SelectorFieldReader(Iterable<String> propertyNames) {
        this.properties = new NamedPropertyDecoder(propertyNames);
    }

    /**
     * Wraps another message.
     *
     * @throws IndexOutOfBoundsException here or in {@link #load} if it is malformed
     */
    void wrap(DirectBuffer buffer, int offset, int length) {
        if (!message.wrap(buffer, offset, length)) {
            throw new IndexOutOfBoundsException("not a message: " + message.describe());
        }
        arePropertiesRead = false;
    }

    /** Puts the value of a field into the result. */
    void load(int number, SelectorValue result) {
        if (number >= SelectorHeaderField.count()) {
            readProperties();
            result.set(properties.value(number - SelectorHeaderField.count()));
            return;
        }
        switch (SelectorHeaderField.of(number)) {
            case DELIVERY_MODE -> result.set(message.isPersistent() ? PERSISTENT : NON_PERSISTENT);
            case PRIORITY -> result.setInteger(SelectorValueType.INT, message.priority());
            case TIMESTAMP -> result.setInteger(SelectorValueType.LONG, message.timestampMs());
            case MESSAGE_ID -> loadText(MessagePart.MESSAGE_ID, result);
            case CORRELATION_ID -> {
                loadText(MessagePart.CORRELATION_ID, result);
                if (message.isCorrelationIdBytes()) {
                    result.setNull();
                }
            }
            case TYPE -> loadText(MessagePart.TYPE, result);
            default -> throw new IllegalStateException("field=" + number);
        }
    }

    private void loadText(MessagePart part, SelectorValue result) {
        if (message.has(part)) {
            result.setText(message.buffer(), message.offset(part), message.length(part));
        } else {
            result.setNull();
        }
    }

    private void readProperties() {
        if (!arePropertiesRead) {
            properties.read(
                    message.buffer(), message.offset(MessagePart.PROPERTIES), message.length(MessagePart.PROPERTIES));
            arePropertiesRead = true;
        }
    }
}
