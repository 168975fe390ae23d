package io.epona.protocol.loop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FrameBufferPoolTest {
    private static final int LIMIT = 256 * 1024;

    private final FrameMemoryBudget budget = new FrameMemoryBudget(LIMIT, LIMIT);
    private final FrameBufferPool pool = new FrameBufferPool(budget);
    private final FrameBufferPool other = new FrameBufferPool(budget);

    @Test
    void shouldUseTheHeapWhileAnotherPoolHasAllDirectMemory() {
        ByteBuf all = pool.take(LIMIT);
        assertTrue(all.isDirect());
        assertFalse(other.isOverBudget());

        assertFalse(other.take(1).isDirect());
        assertTrue(pool.isOverBudget());

        all.release();
        assertTrue(other.take(1).isDirect());
        assertFalse(pool.isOverBudget());
    }

    @Test
    void shouldCountSharedBytesUntilTheirFrameIsReleased() {
        AtomicBoolean isReleased = new AtomicBoolean();
        ByteBuf frame = pool.append(pool.take(1).writeByte(0), ByteBuffer.allocate(LIMIT));
        ((FrameBufferPool.Chunk) frame).onRelease(() -> isReleased.set(true));
        ByteBuf fragment = frame.readRetainedSlice(100);

        frame.release();
        assertTrue(pool.isOverBudget());
        assertFalse(isReleased.get());

        fragment.release();
        assertFalse(pool.isOverBudget());
        assertTrue(isReleased.get());
    }

    @Test
    void shouldReturnTheBudgetOfAnEndedLoopOnce() {
        ByteBuf late = pool.take(LIMIT);

        pool.clear();
        ByteBuf all = other.take(LIMIT);
        assertTrue(all.isDirect());
        assertFalse(other.isOverBudget());

        late.release();
        assertFalse(other.take(1).isDirect());
        assertTrue(other.isOverBudget());
        all.release();
    }
}
