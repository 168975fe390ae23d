package io.epona.amqp.link;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The frames of a message so far, in chunks, so that growing it never needs a second copy. */
final class PartialMessage {
    private static final int MIN_CHUNK_LENGTH = 1024;
    private static final int MAX_CHUNK_LENGTH = 64 * 1024;

    private final List<byte[]> chunks = new ArrayList<>();
    private int length;
    private int capacity;

    int length() {
        return length;
    }

    long heldBytes() {
        return capacity;
    }

    /** Appends the bytes from an offset to their end. */
    void append(byte[] bytes, int offset) {
        int from = offset;
        while (from < bytes.length) {
            if (length == capacity) {
                int wanted = Math.max(Math.max(MIN_CHUNK_LENGTH, length / 8), bytes.length - from);
                chunks.add(new byte[Math.min(MAX_CHUNK_LENGTH, wanted)]);
                capacity += chunks.getLast().length;
            }
            byte[] last = chunks.getLast();
            int count = Math.min(bytes.length - from, capacity - length);
            System.arraycopy(bytes, from, last, last.length - (capacity - length), count);
            from += count;
            length += count;
        }
    }

    byte[] join() {
        ByteBuffer whole = ByteBuffer.allocate(length);
        chunks.forEach(chunk -> whole.put(chunk, 0, Math.min(chunk.length, whole.remaining())));
        return whole.array();
    }
}
