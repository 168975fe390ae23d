package io.epona.protocol.transport;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.epona.shaded.io.netty.channel.ChannelPromise;
import io.epona.shaded.io.netty.util.concurrent.Future;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;

/**
 * Passes bytes to a channel in order: usually at once, but a large frame batch by batch, with everything else waiting
 * behind it. TLS would otherwise encrypt the whole frame into a copy for each socket. Event loop only, unless stated.
 */
final class SocketWriteQueue {
    private static final int BATCH_LENGTH = 64 * 1024;
    private static final int MAX_ENCRYPTED_LENGTH = 256 * 1024;

    private final Channel channel;
    private final Listener listener;
    private final ArrayDeque<Write> waiting = new ArrayDeque<>();

    /** A client's budget counts a frame until its buffer is released, so a backlog must not be encrypted or copied. */
    private final boolean isTlsClient;

    /** Whether a batch is being written, or is about to be. */
    private volatile boolean isPacing;

    private long batchCount;
    private boolean isCongested;

    /** The memory that was queued since the socket became congested. */
    private long piledUpBytes;

    /** Learns of the progress of a queue. */
    interface Listener {
        /** A part of a large frame has been written. */
        void onLargeFrameProgress();

        /** Nothing waits any more. */
        void onDrained();
    }

    private record Write(ByteBuf bytes, ChannelPromise promise, boolean isLarge) {}

    SocketWriteQueue(Channel channel, Listener listener) {
        this.channel = channel;
        this.listener = listener;
        this.isTlsClient = channel instanceof ClientSocketChannel client && client.hasTls();
    }

    /** Takes ownership of the buffer. The caller flushes the channel. */
    void add(ByteBuf bytes, ChannelPromise promise) {
        boolean isLarge = OutgoingFrameBuffer.isLargeFrame(bytes);
        if (!isPacing && !isCongested && !isLarge && !(isTlsClient && pendingBytes() >= MAX_ENCRYPTED_LENGTH)) {
            channel.write(bytes, promise);
            return;
        }
        Write last = isTlsClient ? null : waiting.peekLast();
        if (last != null && promise.isVoid() && last.bytes().writableBytes() >= bytes.readableBytes()) {
            // Each short response would hold a buffer of its own.
            last.bytes().writeBytes(bytes);
            bytes.release();
            return;
        }
        piledUpBytes += isCongested ? bytes.capacity() : 0;
        waiting.add(new Write(bytes, promise, isLarge));
        if (!isPacing) {
            isPacing = true;
            channel.eventLoop().execute(this::writeBatch);
        }
    }

    private void writeBatch() {
        int room = BATCH_LENGTH;
        boolean hasLarge = false;
        while (room > 0 && !waiting.isEmpty()) {
            Write next = waiting.poll();
            ByteBuf bytes = next.bytes();
            hasLarge |= next.isLarge();
            ByteBuf part = next.isLarge() ? bytes.readRetainedSlice(Math.min(room, bytes.readableBytes())) : bytes;
            room -= part.readableBytes();
            if (next.isLarge() && bytes.isReadable()) {
                waiting.addFirst(next);
            } else if (next.isLarge()) {
                bytes.release();
            }
            channel.write(part, next.promise());
        }
        boolean isOfLargeFrame = hasLarge;
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(batch -> onWritten(batch, isOfLargeFrame));
    }

    private void onWritten(Future<?> batch, boolean isOfLargeFrame) {
        if (!batch.isSuccess()) {
            clear();
            isPacing = false;
            channel.close();
            return;
        }
        batchCount++;
        if (isOfLargeFrame) {
            listener.onLargeFrameProgress();
        }
        if (waiting.isEmpty()) {
            isPacing = false;
            isCongested = false;
            piledUpBytes = 0;
            listener.onDrained();
        } else {
            writeBatch();
        }
    }

    /** Drops what waits, because the channel is closed. */
    void clear() {
        for (Write next = waiting.poll(); next != null; next = waiting.poll()) {
            next.bytes().release();
            if (!next.promise().isVoid()) {
                next.promise().tryFailure(new ClosedChannelException());
            }
        }
    }

    /** Whether bytes wait for their turn, so that nothing may be written around this queue. Any thread. */
    boolean isPacing() {
        return isPacing;
    }

    /** Any thread. */
    boolean isWritable() {
        return !isPacing && channel.isWritable();
    }

    /**
     * Returns the memory that was queued since the first call that found the socket unwritable, or 0 if it is writable
     * again.
     */
    long samplePiledUpBytes() {
        isCongested = !isWritable();
        piledUpBytes = isCongested ? piledUpBytes : 0;
        return piledUpBytes;
    }

    /** The bytes that the channel has not passed to the kernel yet. */
    long pendingBytes() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return pending == null ? 0 : pending.totalPendingWriteBytes();
    }

    /** The capacity of the buffers that wait here. */
    long heldBytes() {
        long sum = 0;
        for (Write write : waiting) {
            sum += SharedMessageBuffers.ownCapacity(write.bytes());
        }
        return sum;
    }

    long batchCount() {
        return batchCount;
    }
}
