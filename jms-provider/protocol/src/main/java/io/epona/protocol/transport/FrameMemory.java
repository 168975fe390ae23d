package io.epona.protocol.transport;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.epona.shaded.io.netty.buffer.UnpooledDirectByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Memory for what threads of the application write; it comes back when it was sent. Netty's pool leaves something on every
 * thread that takes from it, which would keep the application's class loader, and to clear that away each time costs more than
 * to write a short message. Thread-safe.
 */
public final class FrameMemory {
    /** What is longer is not kept here. */
    static final int MAX_LENGTH = 64 * 1024;

    private static final int SHORT_LENGTH = 4 * 1024;
    private static final int SHORT_COUNT = 256;
    private static final int LONG_COUNT = 64;

    private final ReentrantLock lock = new ReentrantLock();
    /** The last that came back is the first that goes: it is still in the processor's caches. */
    private final ArrayDeque<ByteBuffer> shorts = new ArrayDeque<>();

    private final ArrayDeque<ByteBuffer> longs = new ArrayDeque<>();

    FrameMemory() {}

    /** An empty buffer that has room for so many bytes, {@link #MAX_LENGTH} at most. */
    ByteBuf take(int length) {
        boolean isShort = length <= SHORT_LENGTH;
        ByteBuffer memory;
        lock.lock();
        try {
            memory = (isShort ? shorts : longs).poll();
        } finally {
            lock.unlock();
        }
        return new Chunk(memory == null ? ByteBuffer.allocateDirect(isShort ? SHORT_LENGTH : MAX_LENGTH) : memory)
                .clear();
    }

    private void giveBack(ByteBuffer memory) {
        boolean isShort = memory.capacity() == SHORT_LENGTH;
        ArrayDeque<ByteBuffer> kept = isShort ? shorts : longs;
        lock.lock();
        try {
            if (kept.size() < (isShort ? SHORT_COUNT : LONG_COUNT)) {
                kept.push(memory);
            }
        } finally {
            lock.unlock();
        }
    }

    private final class Chunk extends UnpooledDirectByteBuf {
        private final ByteBuffer memory;

        Chunk(ByteBuffer memory) {
            super(UnpooledByteBufAllocator.DEFAULT, memory, memory.capacity());
            this.memory = memory;
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            giveBack(memory);
        }
    }
}
