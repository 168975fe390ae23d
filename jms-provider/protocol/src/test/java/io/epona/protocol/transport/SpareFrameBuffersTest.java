package io.epona.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SpareFrameBuffersTest {
    private static final int LENGTH = 512 * 1024;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final SpareFrameBuffers spares = new SpareFrameBuffers(channel.eventLoop(), LENGTH);

    @AfterEach
    void close() {
        channel.close();
    }

    @Test
    void shouldReuseABufferForAFrameOfSimilarLengthWithoutItsContent() {
        ByteBuf first = spares.take(LENGTH).writeZero(LENGTH);
        spares.release(first);

        ByteBuf second = spares.take(LENGTH - 1000);

        assertSame(first, second);
        assertEquals(0, second.readableBytes());
        second.release();
    }

    @Test
    void shouldNotReuseABufferThatIsStillReferenced() {
        ByteBuf first = spares.take(LENGTH).retain();
        spares.release(first);

        ByteBuf second = spares.take(LENGTH);

        assertNotSame(first, second);
        first.release();
        second.release();
    }

    @Test
    void shouldFreeSparesBeyondTheLimitAtOnceAndTheOthersLater() {
        ByteBuf first = spares.take(LENGTH);
        ByteBuf second = spares.take(LENGTH);

        spares.release(first);
        spares.release(second);
        assertEquals(0, first.refCnt());
        assertEquals(1, second.refCnt());

        for (int i = 0; i < 2; i++) {
            channel.advanceTimeBy(1, TimeUnit.MINUTES);
            channel.runScheduledPendingTasks();
        }
        assertEquals(0, second.refCnt());
    }

    @Test
    void shouldFreeSparesWhenTheLoopCancelsItsTimers() {
        ByteBuf spare = spares.take(LENGTH);
        spares.release(spare);

        channel.close();

        assertEquals(0, spare.refCnt());
    }
}
