package io.epona.jms.message;

import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.text.Utf8;
import java.util.Arrays;
import java.util.Objects;

/** A slice of an array that is no longer modified. */
record ByteArraySlice(byte[] array, int offset, int length) {
    private static final byte[] NOTHING = new byte[0];
    static final ByteArraySlice EMPTY = new ByteArraySlice(NOTHING, 0, 0);

    /** @throws IndexOutOfBoundsException if the part is not inside the array */
    ByteArraySlice {
        Objects.checkFromIndexSize(offset, length, array.length);
    }

    static ByteArraySlice of(byte[] array) {
        return new ByteArraySlice(array, 0, array.length);
    }

    boolean isEmpty() {
        return length == 0;
    }

    String text() {
        return Utf8.decode(array, offset, length);
    }

    void writeTo(MessageWriter out, MessagePart part) {
        out.put(part, array, offset, length);
    }

    byte[] copy() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }
}
