package io.epona.amqp.message;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;

/**
 * Memory for a message while it is converted. The next message reuses it unless the garbage collector has taken it, so
 * it counts for no budget. Not thread-safe.
 */
public final class ScratchBuffer {
    private WeakReference<byte[]> latest = new WeakReference<>(null);

    /** Returns an empty buffer with this limit, which is valid until the next call. Its array has stale bytes. */
    public ByteBuffer take(int length) {
        byte[] array = latest.get();
        if (array == null || array.length < length) {
            array = new byte[length];
            latest = new WeakReference<>(array);
        }
        return ByteBuffer.wrap(array, 0, length);
    }
}
