package io.epona.protocol.transport;

import io.epona.protocol.loop.FrameBufferPool;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufAllocator;
import io.epona.shaded.io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/**
 * Makes a loop's sockets read into its {@link FrameBufferPool}, because the reading thread may be the application's.
 */
final class PooledReceiveAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    private final FrameBufferPool pool;

    PooledReceiveAllocator(FrameBufferPool pool) {
        this.pool = pool;
    }

    @Override
    public MaxMessageHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return FrameBufferPool.MAX_LENGTH;
            }

            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                return pool.take(FrameBufferPool.MAX_LENGTH);
            }
        };
    }
}
