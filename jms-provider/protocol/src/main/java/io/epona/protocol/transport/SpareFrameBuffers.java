package io.epona.protocol.transport;

import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.epona.shaded.io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/**
 * Allocates the direct buffers of large frames, and keeps them briefly for the next ones. Netty's pool frees such
 * memory at once, and zeroing and faulting it in again takes longer than receiving a frame. Event loop only, until that
 * shuts down.
 */
final class SpareFrameBuffers {
    /** The spares are freed once no buffer has been released for this long, or at most twice as long. */
    private static final long KEPT_MS = 2_000;

    /** The capacities between two powers of two, as in Netty's pool. */
    private static final int SIZE_CLASSES = 4;

    private final EventLoop loop;
    private final long limit;

    /** The most recently used one is first. */
    private final ArrayDeque<ByteBuf> spares = new ArrayDeque<>();

    private long spareLength;
    private boolean isTimerRunning;

    /** Whether a buffer was released since the timer started. */
    private boolean hasNewSpare;

    /** @param limit for the spare buffers together */
    SpareFrameBuffers(EventLoop loop, long limit) {
        this.loop = loop;
        this.limit = limit;
    }

    /** Returns an empty buffer for this many bytes. Its memory may hold an earlier frame. */
    ByteBuf take(int length) {
        int capacity = isKept(length) ? sizeClassOf(length) : length;
        for (Iterator<ByteBuf> each = spares.iterator(); each.hasNext(); ) {
            ByteBuf spare = each.next();
            if (spare.capacity() == capacity) {
                each.remove();
                spareLength -= capacity;
                return spare.clear();
            }
        }
        return PooledByteBufAllocator.DEFAULT.directBuffer(capacity, capacity);
    }

    private boolean isKept(int length) {
        return length > Protocol.LARGE_FRAME_LENGTH
                && length <= Protocol.MAX_FRAME_LENGTH
                && sizeClassOf(length) <= limit;
    }

    private static int sizeClassOf(int length) {
        int step = Integer.highestOneBit(length) / SIZE_CLASSES;
        return Math.min(Protocol.MAX_FRAME_LENGTH, (length + step - 1) / step * step);
    }

    /** Takes ownership of a buffer from {@link #take}. */
    void release(ByteBuf buffer) {
        if (!isKept(buffer.capacity()) || buffer.refCnt() > 1 || loop.isShuttingDown()) {
            buffer.release();
            return;
        }
        spares.push(buffer);
        spareLength += buffer.capacity();
        shrinkTo(limit);
        hasNewSpare = true;
        if (!isTimerRunning) {
            startTimer();
        }
    }

    private void startTimer() {
        isTimerRunning = true;
        hasNewSpare = false;
        // A loop that shuts down cancels the task, and the listener runs then too.
        loop.schedule(() -> {}, KEPT_MS, TimeUnit.MILLISECONDS).addListener(timer -> {
            isTimerRunning = false;
            if (hasNewSpare && timer.isSuccess() && !loop.isShuttingDown()) {
                startTimer();
            } else {
                shrinkTo(0);
            }
        });
    }

    private void shrinkTo(long length) {
        while (spareLength > length) {
            ByteBuf oldest = spares.removeLast();
            spareLength -= oldest.capacity();
            oldest.release();
        }
    }
}
