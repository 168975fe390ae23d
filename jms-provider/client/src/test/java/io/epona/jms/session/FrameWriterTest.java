package io.epona.jms.session;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.Protocol;
import io.epona.protocol.loop.ClientEventLoop;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.loop.FailureScope;
import io.epona.protocol.transport.FrameLink;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.testing.Extended;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@Extended
class FrameWriterTest implements FrameLink {
    private static final int ROUND_COUNT = 50_000;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final ClientEventLoop loop = EventLoops.newClientLoop("test-writer");
    private final FailureScope scope = loop.failures().newScope();
    private final FrameWriter writer = new FrameWriter(loop, scope);
    private final SessionLock lock = new SessionLock(loop, scope, new SystemClientPlatform());

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, TIMEOUT_NS, TimeUnit.NANOSECONDS).awaitUninterruptibly();
    }

    /** Each task arrives while the flush for the previous one is finishing. */
    @Test
    void shouldRunEachTaskBeforeAFlushAlthoughNothingElseIsWritten() {
        writer.attach(this, Protocol.VERSION, true, Protocol.MAX_MESSAGE_LENGTH);
        AtomicInteger runCount = new AtomicInteger();
        for (int round = 1; round <= ROUND_COUNT; round++) {
            long startNs = System.nanoTime();
            lock.lock();
            assertTrue(writer.beforeFlush(runCount::incrementAndGet, lock));
            lock.unlock();
            while (runCount.get() < round) {
                Thread.onSpinWait();
                assertTrue(System.nanoTime() - startNs < TIMEOUT_NS, "task is not run: round=" + round);
            }
        }
    }

    @Override
    public void write(ByteBuf frames) {
        frames.release();
    }

    @Override
    public boolean tryWriteDirectly(ByteBuf frames) {
        return false;
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void setReading(boolean isReading) {
        // Nothing is read.
    }

    @Override
    public void setMaxFrameLength(int length) {
        // Nothing is read.
    }

    @Override
    public void close() {
        // The loop ends with the test.
    }

    @Override
    public long lastReadNs() {
        return 0;
    }

    @Override
    public String remoteAddress() {
        return "test";
    }
}
