package io.epona.protocol;

import io.epona.buffer.NioBuffer;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;

/** The hash of a message group's id. Checkpoints store it and shards are chosen by it, so it must never change. */
public final class GroupHash {
    private static final long FIRST_FACTOR = 0x100000001B3L;
    private static final long LAST_FACTOR = 0x9E3779B97F4A7C15L;

    private GroupHash() {}

    /** Hashes an id in UTF-8. */
    public static long of(DirectBuffer buffer, int offset, int length) {
        long hash = length;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ buffer.getByte(offset + i)) * FIRST_FACTOR;
        }
        hash = (hash ^ hash >>> Integer.SIZE) * LAST_FACTOR;
        return hash ^ hash >>> Integer.SIZE;
    }

    /** Hashes an id. */
    public static long of(String id) {
        byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        return of(buffer, 0, bytes.length);
    }
}
