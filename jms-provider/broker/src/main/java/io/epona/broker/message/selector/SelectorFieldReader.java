package io.epona.broker.message.selector;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.text.Utf8;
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
            case MESSAGE_ID -> loadText(message, MessagePart.MESSAGE_ID, result);
            case CORRELATION_ID -> loadCorrelationId(message, result);
            case TYPE -> loadText(message, MessagePart.TYPE, result);
            default -> throw new IllegalStateException("field=" + number);
        }
    }

    /** A binary id is the text that a consumer reads. */
    static void loadCorrelationId(EncodedMessage message, SelectorValue result) {
        if (message.isCorrelationIdBytes() && message.has(MessagePart.CORRELATION_ID)) {
            NioBuffer text = new NioBuffer();
            text.wrap(Utf8.encode(message.correlationIdText()));
            result.setText(text, 0, text.capacity());
        } else {
            loadText(message, MessagePart.CORRELATION_ID, result);
        }
    }

    private static void loadText(EncodedMessage message, MessagePart part, SelectorValue result) {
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
