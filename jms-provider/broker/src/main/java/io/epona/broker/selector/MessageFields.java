package io.epona.broker.selector;

import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import org.agrona.DirectBuffer;

/** Lazily decodes the header fields and properties that a selector refers to. The body is never read. */
final class MessageFields {
    private static final Value PERSISTENT = Literal.text("PERSISTENT").value();
    private static final Value NON_PERSISTENT = Literal.text("NON_PERSISTENT").value();

    private final EncodedMessage message = new EncodedMessage();
    private final NamedValues properties;
    private boolean arePropertiesRead;

    /** @param propertyNames the properties that the selector refers to, numbered from {@link HeaderField#count()} */
    MessageFields(Iterable<String> propertyNames) {
        this.properties = new NamedValues(propertyNames);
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
    void load(int number, Value result) {
        if (number >= HeaderField.count()) {
            readProperties();
            result.set(properties.value(number - HeaderField.count()));
            return;
        }
        switch (HeaderField.of(number)) {
            case DELIVERY_MODE -> result.set(message.isPersistent() ? PERSISTENT : NON_PERSISTENT);
            case PRIORITY -> result.setInteger(ValueType.INT, message.priority());
            case TIMESTAMP -> result.setInteger(ValueType.LONG, message.timestampMs());
            case MESSAGE_ID -> loadText(Part.MESSAGE_ID, result);
            case CORRELATION_ID -> {
                loadText(Part.CORRELATION_ID, result);
                if (message.isCorrelationIdBytes()) {
                    result.setNull();
                }
            }
            case TYPE -> loadText(Part.TYPE, result);
            default -> throw new IllegalStateException("field=" + number);
        }
    }

    private void loadText(Part part, Value result) {
        if (message.has(part)) {
            result.setText(message.buffer(), message.offset(part), message.length(part));
        } else {
            result.setNull();
        }
    }

    private void readProperties() {
        if (!arePropertiesRead) {
            properties.read(message.buffer(), message.offset(Part.PROPERTIES), message.length(Part.PROPERTIES));
            arePropertiesRead = true;
        }
    }
}
