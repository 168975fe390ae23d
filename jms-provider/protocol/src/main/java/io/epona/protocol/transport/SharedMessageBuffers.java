package io.epona.protocol.transport;

import io.epona.protocol.loop.EventLoops;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.CompositeByteBuf;
import io.epona.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.epona.shaded.io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Keeps one copy of each large message that is being sent, however many frames carry it. Event loop only. */
public final class SharedMessageBuffers {
    private final EventLoop loop;
    private final LargeFrameQuota quota;
    private final SpareFrameBuffers spares;
    private final Map<Key, Copy> copies = new HashMap<>();

    /** The length tells a message from its variants, such as the decompressed one. */
    private record Key(long number, int length) {}

    SharedMessageBuffers(EventLoop loop, long limit, SpareFrameBuffers spares) {
        this.loop = loop;
        this.spares = spares;
        this.quota = new LargeFrameQuota(limit);
    }

    /** The memory that a queued buffer holds, not counting a shared message. */
    static int ownCapacity(ByteBuf frames) {
        return frames instanceof Frame frame ? frame.headLength : frames.capacity();
    }

    LargeFrameQuota quota() {
        return quota;
    }

    /** Whether a frame with this message can be sent now: there is a copy, or memory for one. */
    public boolean admits(long number, int length) {
        return quota.admits(length) || copies.containsKey(new Key(number, length));
    }

    /** Returns a frame that consists of a head, of which it takes ownership, and the message. */
    ByteBuf append(ByteBuf head, long number, int checksum, DirectBuffer message, int offset, int length) {
        Key key = new Key(number, length);
        Copy copy = copies.get(key);
        if (copy == null || copy.checksum != checksum) {
            ByteBuf bytes = spares.take(length);
            ByteBuffer memory = bytes.internalNioBuffer(0, length);
            message.getBytes(offset, memory, memory.position(), length);
            copy = new Copy(key, checksum, bytes.writerIndex(length));
            copies.put(key, copy);
            quota.acquire(copy, length);
        }
        copy.frameCount++;
        return new Frame(head, copy);
    }

    /** Synchronized for the callers that come after the event loop has stopped. */
    private synchronized void release(Copy copy) {
        if (--copy.frameCount == 0) {
            copies.remove(copy.key, copy);
            quota.release(copy, copy.key.length());
            spares.release(copy.bytes);
        }
    }

    private static final class Copy {
        private final Key key;
        private final int checksum;
        private final ByteBuf bytes;
        private int frameCount;

        Copy(Key key, int checksum, ByteBuf bytes) {
            this.key = key;
            this.checksum = checksum;
            this.bytes = bytes;
        }
    }

    private final class Frame extends CompositeByteBuf {
        private final int headLength;
        private final Copy copy;

        Frame(ByteBuf head, Copy copy) {
            super(PooledByteBufAllocator.DEFAULT, true, 2);
            this.headLength = head.capacity();
            this.copy = copy;
            int start = head.readerIndex();
            addComponents(true, head.readerIndex(0), copy.bytes.retainedSlice());
            readerIndex(start);
        }

        /** An in-process client releases the frame on its own thread, possibly after the event loop has stopped. */
        @Override
        protected void deallocate() {
            super.deallocate();
            if (loop.inEventLoop() || !EventLoops.execute(loop, () -> SharedMessageBuffers.this.release(copy))) {
                SharedMessageBuffers.this.release(copy);
            }
        }
    }
}
