package io.epona.jms.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.MalformedMessageException;
import io.epona.protocol.message.ValueReader;
import jakarta.jms.JMSException;
import java.util.function.Consumer;

/** Decodes the properties of a received message, or the body of a map or stream message, when they are first read. */
final class ReceivedValues {
    private ReceivedValues() {}

    /**
     * Calls an action with the reader at each value. The reader's offsets are indexes in the slice's array.
     *
     * @return the index after the last value
     * @throws JMSException if the values are malformed
     */
    static int forEach(ByteArraySlice encoded, Consumer<ValueReader> action) throws JMSException {
        try {
            ValueReader reader = reader(encoded);
            while (reader.next()) {
                action.accept(reader);
            }
            return reader.position();
        } catch (MalformedMessageException e) {
            throw MessageExceptionFactory.malformed(
                    "values of a message are malformed: length=" + encoded.length() + " reason=" + e.getMessage(), e);
        }
    }

    /**
     * Checks all values without decoding them, and returns a reader before the first.
     *
     * @throws JMSException if the values are malformed
     */
    static ValueReader checkedReader(ByteArraySlice encoded) throws JMSException {
        forEach(encoded, ValueReader::requireKnownKind);
        return reader(encoded);
    }

    private static ValueReader reader(ByteArraySlice encoded) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(encoded.array());
        return new ValueReader().wrap(buffer, encoded.offset(), encoded.length());
    }
}
