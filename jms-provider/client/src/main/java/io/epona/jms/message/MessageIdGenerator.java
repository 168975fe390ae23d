package io.epona.jms.message;

import io.epona.protocol.text.Utf8;

/** Generates the message ids of a session: a prefix, then a decimal count from 1. Not thread-safe. */
public final class MessageIdGenerator {
    private final byte[] prefix;
    private long count;

    /** An id that becomes a string only if it is read, which few applications do. */
    record GeneratedId(byte[] prefix, long count) {
        String text() {
            return Utf8.decode(prefix) + count;
        }
    }

    public MessageIdGenerator(long producerId) {
        prefix = Utf8.encode("ID:" + Long.toHexString(producerId) + "-");
    }

    /** Sets the next id as the message's {@code JMSMessageID}. */
    public void assignTo(EponaMessage message) {
        message.setGeneratedId(new GeneratedId(prefix, ++count));
    }
}
