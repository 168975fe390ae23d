package io.epona.protocol.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.EncodedMessage.MessagePart;

/**
 * The values of a stream message, encoded as they are added. The bytes of a value never change afterwards. Not
 * thread-safe.
 */
public final class StreamValues {
    private static final int INITIAL_CAPACITY = 256;

    private final NioBuffer buffer = NioBuffer.growable(INITIAL_CAPACITY);
    private final FieldWriter out = new FieldWriter();
    private int count;

    /** Creates an empty list. */
    public StreamValues() {
        out.begin(buffer, 0, Integer.MAX_VALUE - INITIAL_CAPACITY);
    }

    /**
     * Appends a copy of a value.
     *
     * @throws UnencodableMessageException if its class is not supported, or no array could hold it
     */
    public void add(Object value) {
        out.putValue(FieldWriter.NOTHING, value);
        count++;
    }

    /** Returns a new reader before the first of the values so far. */
    public ValueReader reader() {
        return new ValueReader().wrapEntries(buffer, out.length(), count);
    }

    /** Writes the values so far as the body of a message. */
    public void writeTo(MessageWriter message) {
        message.beginValues(MessagePart.BODY, count)
                .putEncodedValues(buffer.byteArray(), out.length())
                .endValues();
    }
}
