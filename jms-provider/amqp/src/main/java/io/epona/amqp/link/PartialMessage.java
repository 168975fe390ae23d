package io.epona.amqp.link;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The frames of a message so far, in chunks, so that growing it never needs a second copy. */
final class PartialMessage {
    private static final int CHUNK_LENGTH = 64 * 1024;

    private final List<byte[]> chunks = new ArrayList<>();
    private int length;

    int length() {
        return length;
    }

    long heldBytes() {
        return (long) chunks.size() * CHUNK_LENGTH;
    }

    /** Appends the bytes from an offset to their end. */
    void append(byte[] bytes, int offset) {
        int from = offset;
        while (from < bytes.length) {
            int used = length % CHUNK_LENGTH;
            if (used == 0) {
                chunks.add(new byte[CHUNK_LENGTH]);
            }
            int count = Math.min(bytes.length - from, CHUNK_LENGTH - used);
            System.arraycopy(bytes, from, chunks.get(chunks.size() - 1), used, count);
            from += count;
            length += count;
        }
    }

    byte[] join() {
        ByteBuffer whole = ByteBuffer.allocate(length);
        chunks.forEach(chunk -> whole.put(chunk, 0, Math.min(CHUNK_LENGTH, whole.remaining())));
        return whole.array();
    }
}
