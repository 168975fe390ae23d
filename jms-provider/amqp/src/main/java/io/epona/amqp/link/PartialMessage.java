package io.epona.amqp.link;

import io.epona.amqp.message.ScratchBuffer;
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

    /** Copies the remaining bytes. */
    void append(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            if (length == capacity) {
                int wanted = Math.max(Math.max(MIN_CHUNK_LENGTH, length / 8), bytes.remaining());
                chunks.add(new byte[Math.min(MAX_CHUNK_LENGTH, wanted)]);
                capacity += chunks.getLast().length;
            }
            byte[] last = chunks.getLast();
            int count = Math.min(bytes.remaining(), capacity - length);
            bytes.get(last, last.length - (capacity - length), count);
            length += count;
        }
    }

    /** Returns the whole message, given its last frame. */
    ByteBuffer join(ByteBuffer end, ScratchBuffer scratch) {
        ByteBuffer whole = scratch.take(length + end.remaining());
        chunks.forEach(chunk -> whole.put(chunk, 0, Math.min(chunk.length, length - whole.position())));
        return whole.put(end).flip();
    }
}
