package io.epona.protocol.transport;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelOutboundBuffer;

/** The data written to a socket that has not reached the kernel yet. Event loop only. */
final class SocketWriteBacklog implements OutboundFrameMemoryBudget.Backlog, ChannelOutboundBuffer.MessageProcessor {
    private final MultiplexedSocket socket;
    private final Channel channel;
    private long capacity;

    SocketWriteBacklog(MultiplexedSocket socket, Channel channel) {
        this.socket = socket;
        this.channel = channel;
    }

    /** Netty counts readable bytes, but a buffer of 64 KiB may hold a single short frame. */
    @Override
    public long heldBytes() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        if (pending == null || pending.totalPendingWriteBytes() == 0) {
            return 0;
        }
        capacity = 0;
        try {
            pending.forEachFlushedMessage(this);
        } catch (Exception e) {
            throw new IllegalStateException("unsent frames cannot be counted: peer=" + channel.remoteAddress(), e);
        }
        return Math.max(capacity, pending.totalPendingWriteBytes());
    }

    @Override
    public boolean processMessage(Object message) {
        capacity += message instanceof ByteBuf buffer ? buffer.capacity() : 0;
        return true;
    }

    /** Which buffer is being written, and how far. */
    @Override
    public long sentMark() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return pending == null
                ? 0
                : (long) System.identityHashCode(pending.current()) << Integer.SIZE | pending.currentProgress();
    }

    @Override
    public void evict(String reason) {
        socket.evict(reason);
    }
}
