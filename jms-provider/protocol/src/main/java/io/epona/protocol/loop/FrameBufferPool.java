package io.epona.protocol.loop;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.CompositeByteBuf;
import io.epona.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.epona.shaded.io.netty.buffer.UnpooledDirectByteBuf;
import io.epona.shaded.io.netty.buffer.UnpooledHeapByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The frame buffers of a client event loop, and the owner of all its direct memory. A buffer is direct while the
 * {@link FrameMemoryBudget} allows, and on the heap otherwise, so taking one never waits for another. Thread-safe.
 *
 * <p>Only large buffers and a backlog come from Netty's pool. That leaves a thread-local on every thread that allocates
 * from it, which would pin the application's class loader, and clearing it each time costs more than writing a short
 * message.
 */
public final class FrameBufferPool {
    /** Larger buffers are not pooled here. */
    public static final int MAX_LENGTH = 64 * 1024;

    /** The capacity of the smallest buffer. */
    public static final int MIN_LENGTH = 4 * 1024;

    private static final int SHORT_COUNT = 256;
    private static final int LONG_COUNT = 64;
    private static final int STAGING_LENGTH = 128 * 1024;

    private final ReentrantLock lock = new ReentrantLock();
    private final FrameMemoryBudget budget;
    private final SizeClass shorts;
    private final SizeClass longs;

    // This pool's part of the budget.
    private long directBytes;
    private long usedBytes;

    private boolean isCleared;

    /** The JVM takes a garbage collection and half a second to refuse direct memory, so it is not asked again. */
    private volatile boolean isDirectRefused;

    private volatile ByteBuffer staging;

    /** Implemented by every buffer of a pool. */
    public interface Chunk {
        /** Sets the task that runs once the buffer is released. It may run on any thread, and under any lock. */
        void onRelease(Runnable task);
    }

    /** The direct buffers of one size. None is dropped, since only a garbage collection would free its memory. */
    private static final class SizeClass {
        /** Last in, first out: the most recently released buffer is still in the CPU cache. */
        private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

        private final int length;
        private long unallocatedCount;

        SizeClass(int length, int maxCount, long maxBytes) {
            this.length = length;
            this.unallocatedCount = Math.min(maxCount, maxBytes / length);
        }
    }

    /** Creates an empty pool within the budget of the process. */
    public FrameBufferPool() {
        this(FrameMemoryBudget.PROCESS);
    }

    /** Creates an empty pool. */
    public FrameBufferPool(FrameMemoryBudget budget) {
        this.budget = budget;
        shorts = new SizeClass(MIN_LENGTH, SHORT_COUNT, budget.directLimit() / 8);
        longs = new SizeClass(MAX_LENGTH, LONG_COUNT, budget.directLimit() / 2);
    }

    /** Whether the buffers in use exceed the budget, so that senders should wait for theirs to be released. */
    public boolean isOverBudget() {
        return budget.isExceeded();
    }

    /** The direct buffer through which sockets read and write heap buffers. Only for the thread that runs the loop. */
    public ByteBuffer staging() {
        ByteBuffer buffer = staging;
        if (buffer == null) {
            buffer = ByteBuffer.allocateDirect(STAGING_LENGTH);
            staging = buffer;
        }
        return buffer.clear();
    }

    /** An empty buffer with at least this capacity. */
    public ByteBuf take(int length) {
        SizeClass size = sizeClassOf(length);
        int capacity = size == null ? length : size.length;
        boolean isReserved;
        lock.lock();
        try {
            if (size != null && !size.free.isEmpty()) {
                return charge(new DirectChunk(size.free.pop(), null));
            }
            size = size == longs && size.unallocatedCount == 0 ? null : size;
            isReserved = tryReserve(size, capacity);
        } finally {
            lock.unlock();
        }
        ByteBuf direct = isReserved ? tryAllocateDirect(capacity, size != null) : null;
        return charge(direct == null ? new HeapChunk(capacity) : direct);
    }

    /**
     * Returns a buffer that consists of one from {@link #take}, of which it takes ownership, and of bytes that it does
     * not copy. They count as used until it is released.
     */
    public ByteBuf append(ByteBuf head, ByteBuffer rest) {
        ByteBuf chunk = new SharingChunk(head, rest);
        account(rest.remaining(), 0, null);
        return chunk;
    }

    /** Null for a large buffer. */
    private SizeClass sizeClassOf(int length) {
        if (length > MAX_LENGTH) {
            return null;
        }
        return length <= MIN_LENGTH ? shorts : longs;
    }

    private boolean tryReserve(SizeClass size, int capacity) {
        boolean mayGrow = !isCleared && !isDirectRefused && (size == null || size.unallocatedCount > 0);
        if (!mayGrow || !budget.tryReserveDirect(capacity)) {
            return false;
        }
        directBytes += capacity;
        if (size != null) {
            size.unallocatedCount--;
        }
        return true;
    }

    /** Returns null if the application has taken the memory. */
    private ByteBuf tryAllocateDirect(int capacity, boolean isPooledHere) {
        boolean isBare = NettyThreadLocalCleaner.areNone();
        try {
            if (isPooledHere) {
                return new DirectChunk(ByteBuffer.allocateDirect(capacity), null);
            }
            ByteBuf owner = PooledByteBufAllocator.DEFAULT.directBuffer(capacity);
            return new DirectChunk(owner.nioBuffer(0, capacity), owner);
        } catch (OutOfMemoryError e) {
            isDirectRefused = true;
            account(0, capacity, null);
            return null;
        } finally {
            NettyThreadLocalCleaner.clear(isBare);
        }
    }

    private ByteBuf charge(ByteBuf chunk) {
        account(chunk.capacity(), 0, null);
        return chunk.clear();
    }

    /** @param recycled a buffer to pool again, or null */
    private void account(long addedUse, long freedDirect, ByteBuffer recycled) {
        lock.lock();
        try {
            if (isCleared) {
                return;
            }
            usedBytes += addedUse;
            budget.addUsed(addedUse);
            if (recycled != null) {
                sizeClassOf(recycled.capacity()).free.push(recycled);
            } else if (freedDirect > 0) {
                directBytes -= freedDirect;
                budget.releaseDirect(freedDirect);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Drops the pooled buffers, since a closed connection that the application keeps still refers to the pool. Returns
     * its whole part of the budget, including buffers that the ended loop will never release.
     */
    void clear() {
        lock.lock();
        try {
            account(-usedBytes, directBytes, null);
            isCleared = true;
            shorts.free.clear();
            longs.free.clear();
            staging = null;
        } finally {
            lock.unlock();
        }
    }

    private final class DirectChunk extends UnpooledDirectByteBuf implements Chunk {
        private final ByteBuffer memory;

        /** The owner of the memory in Netty's pool; null if the memory is pooled here. */
        private final ByteBuf owner;

        private Runnable onRelease;

        DirectChunk(ByteBuffer memory, ByteBuf owner) {
            super(UnpooledByteBufAllocator.DEFAULT, memory, memory.capacity());
            this.memory = memory;
            this.owner = owner;
        }

        @Override
        public void onRelease(Runnable task) {
            onRelease = task;
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            if (owner == null) {
                account(-maxCapacity(), 0, memory);
            } else {
                owner.release();
                account(-maxCapacity(), maxCapacity(), null);
            }
            if (onRelease != null) {
                onRelease.run();
            }
        }
    }

    private final class SharingChunk extends CompositeByteBuf implements Chunk {
        private final int sharedLength;
        private Runnable onRelease;

        SharingChunk(ByteBuf head, ByteBuffer rest) {
            super(UnpooledByteBufAllocator.DEFAULT, false, 2);
            sharedLength = rest.remaining();
            int start = head.readerIndex();
            addComponents(true, head.readerIndex(0), Unpooled.wrappedBuffer(rest));
            readerIndex(start);
        }

        @Override
        public void onRelease(Runnable task) {
            onRelease = task;
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            account(-sharedLength, 0, null);
            if (onRelease != null) {
                onRelease.run();
            }
        }
    }

    private final class HeapChunk extends UnpooledHeapByteBuf implements Chunk {
        private Runnable onRelease;

        HeapChunk(int capacity) {
            super(UnpooledByteBufAllocator.DEFAULT, capacity, capacity);
        }

        @Override
        public void onRelease(Runnable task) {
            onRelease = task;
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            account(-maxCapacity(), 0, null);
            if (onRelease != null) {
                onRelease.run();
            }
        }
    }
}
