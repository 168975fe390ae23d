package io.epona.protocol.loop;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.epona.shaded.io.netty.buffer.UnpooledDirectByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A pool of direct buffers for frames that application threads write. Netty's pool leaves a thread-local on every
 * thread that allocates from it, which would pin the application's class loader, and clearing that each time costs more
 * than writing a short message. Thread-safe.
 */
public final class FrameBufferPool {
    /** Larger buffers are not pooled here. */
    public static final int MAX_LENGTH = 64 * 1024;

    private static final int SHORT_LENGTH = 4 * 1024;
    private static final int SHORT_COUNT = 256;
    private static final int LONG_COUNT = 64;

    private final ReentrantLock lock = new ReentrantLock();
    /** Last in, first out: the most recently released buffer is still in the CPU cache. */
    private final ArrayDeque<ByteBuffer> shorts = new ArrayDeque<>();

    private final ArrayDeque<ByteBuffer> longs = new ArrayDeque<>();

    /** Creates an empty pool. */
    public FrameBufferPool() {}

    /** An empty buffer with at least this capacity, which must not exceed {@link #MAX_LENGTH}. */
    public ByteBuf take(int length) {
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

    /** Drops the pooled buffers. A closed connection that the application keeps still refers to the pool. */
    void clear() {
        lock.lock();
        try {
            shorts.clear();
            longs.clear();
        } finally {
            lock.unlock();
        }
    }

    private void recycle(ByteBuffer memory) {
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
            recycle(memory);
        }
    }
}
