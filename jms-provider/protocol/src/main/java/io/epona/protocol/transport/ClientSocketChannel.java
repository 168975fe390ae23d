package io.epona.protocol.transport;

import io.epona.protocol.loop.FrameBufferPool;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufAllocator;
import io.epona.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.epona.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.epona.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A client's socket, which uses no direct memory but that of its loop's {@link FrameBufferPool}. Heap buffers pass
 * through the pool's staging buffer: Netty would copy all that waits into direct memory, and the JDK would keep such
 * copies for each thread.
 *
 * <p>Without TLS, threads other than the event loop may write to it. The JDK's channels allow that, and never write to
 * a file descriptor that was closed concurrently.
 */
final class ClientSocketChannel extends NioSocketChannel {
    private static final ByteBufAllocator HEAP = new HeapAllocator();
    private static final int MAX_PARTS = 1024;
    private static final int MAX_WRITE_LENGTH = 2 * 1024 * 1024;

    private final FrameBufferPool pool;
    private final boolean hasTls;
    private final ChannelOutboundBuffer.MessageProcessor gather = message -> gather((ByteBuf) message);

    // The gathering write that is being assembled.
    private ByteBuffer[] parts = new ByteBuffer[8];
    private int partCount;
    private int gatheredLength;
    private int stagedLength;

    /** For partial frames, fragment headers and TLS records. It has one arena, which grows by 1 MiB. */
    private static final class HeapAllocator extends PooledByteBufAllocator {
        HeapAllocator() {
            super(false, 1, 0, 8192, 7, defaultSmallCacheSize(), defaultNormalCacheSize(), false);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return newHeapBuffer(initialCapacity, maxCapacity);
        }
    }

    ClientSocketChannel(FrameBufferPool pool, boolean hasTls) {
        this.pool = pool;
        this.hasTls = hasTls;
        // By the time that it is needed, the application may have taken all direct memory.
        pool.staging();
        config().setAllocator(HEAP);
        if (!hasTls) {
            config().setRecvByteBufAllocator(new PooledReceiveAllocator(pool));
        }
    }

    boolean hasTls() {
        return hasTls;
    }

    /** Whether {@link #write(ByteBuffer)} may take these bytes, which would bypass TLS and the staging buffer. */
    boolean allowsDirectWrite(ByteBuf bytes) {
        return !hasTls && bytes.isDirect();
    }

    /** Whether the event loop has nothing left to write. Any thread. */
    boolean isDrained() {
        ChannelOutboundBuffer pending = unsafe().outboundBuffer();
        return pending != null && pending.totalPendingWriteBytes() == 0;
    }

    /** Writes as much as the socket takes at once. Any thread, one at a time. */
    int write(ByteBuffer bytes) throws IOException {
        return javaChannel().write(bytes);
    }

    @Override
    protected int doReadBytes(ByteBuf target) throws Exception {
        if (target.isDirect()) {
            return super.doReadBytes(target);
        }
        ByteBuffer staging = pool.staging();
        staging.limit(Math.min(staging.capacity(), target.writableBytes()));
        unsafe().recvBufAllocHandle().attemptedBytesRead(staging.limit());
        int length = javaChannel().read(staging);
        target.writeBytes(staging.flip());
        return length;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer pending) throws Exception {
        for (int left = config().getWriteSpinCount(); !pending.isEmpty(); left--) {
            if (left == 0) {
                // The other sockets of the loop get their turn first.
                incompleteWrite(false);
                return;
            }
            long written = writeSome(pending);
            boolean isFull = written < gatheredLength;
            pending.removeBytes(written);
            if (isFull) {
                incompleteWrite(true);
                return;
            }
        }
        clearOpWrite();
    }

    private long writeSome(ChannelOutboundBuffer pending) throws Exception {
        partCount = 0;
        gatheredLength = 0;
        stagedLength = 0;
        try {
            pending.forEachFlushedMessage(gather);
            return partCount == 1 ? write(parts[0]) : javaChannel().write(parts, 0, partCount);
        } finally {
            Arrays.fill(parts, 0, partCount, null);
        }
    }

    /** Adds a buffer, or as much of it as can be staged. Returns whether another may follow. */
    private boolean gather(ByteBuf bytes) {
        if (!bytes.isReadable()) {
            return true;
        }
        ByteBuffer part = bytes.isDirect() && bytes.nioBufferCount() == 1
                ? bytes.internalNioBuffer(bytes.readerIndex(), bytes.readableBytes())
                : stage(bytes);
        if (partCount == parts.length) {
            parts = Arrays.copyOf(parts, 2 * partCount);
        }
        parts[partCount++] = part;
        gatheredLength += part.remaining();
        return part.remaining() == bytes.readableBytes() && partCount < MAX_PARTS && gatheredLength < MAX_WRITE_LENGTH;
    }

    private ByteBuffer stage(ByteBuf bytes) {
        ByteBuffer staging = pool.staging();
        int length = Math.min(bytes.readableBytes(), staging.capacity() - stagedLength);
        ByteBuffer part = staging.slice(stagedLength, length);
        bytes.getBytes(bytes.readerIndex(), part);
        stagedLength += length;
        return part.flip();
    }
}
