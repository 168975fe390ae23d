package io.epona.jms.message;

import io.epona.protocol.text.Utf8;
import java.util.Arrays;

/**
 * Generates the message ids of a session: a prefix, then a decimal count from 1. It counts in the encoded form, since
 * few applications read an id. Not thread-safe.
 */
public final class MessageIdGenerator {
    private final int prefixLength;
    private byte[] last;

    public MessageIdGenerator(long producerId) {
        last = Utf8.encode("ID:" + Long.toHexString(producerId) + "-0");
        prefixLength = last.length - 1;
    }

    /** Sets the next id as the message's {@code JMSMessageID}. */
    public void assignTo(EponaMessage message) {
        increment();
        message.setEncodedMessageId(last.clone());
    }

    private void increment() {
        for (int i = last.length - 1; i >= prefixLength; i--) {
            if (last[i] != '9') {
                last[i]++;
                return;
            }
            last[i] = '0';
        }
        last = Arrays.copyOf(last, last.length + 1);
        last[last.length - 1] = '0';
        last[prefixLength] = '1';
    }
}
