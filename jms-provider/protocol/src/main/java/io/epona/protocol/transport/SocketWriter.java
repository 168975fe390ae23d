package io.epona.protocol.transport;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufAllocator;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelFutureListener;
import io.epona.shaded.io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The outgoing side of a socket. Marks multiplex the frames of different links; a socket with only its first link needs
 * none:
 * <pre>
 * tag:   int32 length = 4 | int32 number of the link that the next frames belong to; with the highest bit set, it ends
 * frame: int32 length     | SBE header and body
 * </pre>
 *
 * <p>Written by the event loop and, while that has nothing to write, by one application thread at a time.
 */
final class SocketWriter {
    /** The length that identifies a tag; every frame is longer. */
    static final int TAG_LENGTH = Integer.BYTES;
    /** The bit in a tag that closes the link. */
    static final int ENDS = 1 << 31;
    /** The size of a tag, including its length field. */
    static final int TAG_ROOM = 2 * Integer.BYTES;

    /** If one read has frames for more links than this, their next writes are worth batching. */
    private static final int FEW_LINKS = 2;

    private final Channel channel;
    private final SocketWriteQueue queue;
    private final Runnable flush = this::flush;
    private final ReentrantLock lock = new ReentrantLock();
    /** The link whose frames were written last. */
    private int current;
    /** The unsent remainder of a direct write; it must go out before anything else. */
    private ByteBuf rest;

    private long writeCount;
    private boolean isShared;
    private boolean isFlushDue;
    private volatile boolean isBusy;

    SocketWriter(Channel channel, SocketWriteQueue.Listener listener) {
        this.channel = channel;
        this.queue = new SocketWriteQueue(channel, listener);
    }

    SocketWriteQueue queue() {
        return queue;
    }

    /** How often the event loop has written frames. Event loop only. */
    long writeCount() {
        return writeCount;
    }

    /** An empty buffer with room for a tag only. */
    static ByteBuf noFrames(ByteBufAllocator allocator) {
        return allocator.directBuffer(TAG_ROOM).setIndex(TAG_ROOM, TAG_ROOM);
    }

    /** Notes that the socket now has more than one link. Event loop only. */
    void share() {
        isShared = true;
    }

    /** Reports how many links received frames in one read. Event loop only. */
    void onRead(int linkCount) {
        boolean isNowBusy = linkCount > FEW_LINKS;
        if (isBusy != isNowBusy) {
            isBusy = isNowBusy;
        }
    }

    /**
     * Writes whole frames, which are preceded by room for a tag, and takes ownership of the buffer. Event loop only.
     */
    void write(int link, ByteBuf frames) {
        append(link, frames, null);
        flushSoon();
    }

    /**
     * Like {@link #write}, without a flush.
     *
     * @param content the rest of the last frame; null for none
     */
    void append(int link, ByteBuf frames, ByteBuf content) {
        writeCount++;
        lock.lock();
        try {
            writeRest();
            queue.add(tagged(link, frames), channel.voidPromise());
            if (content != null) {
                queue.add(content, channel.voidPromise());
            }
        } finally {
            lock.unlock();
        }
    }

    /** Event loop only. */
    void flushSoon() {
        if (!isShared) {
            channel.flush();
        } else if (!isFlushDue) {
            // Other links are likely to write in this turn of the event loop, too.
            isFlushDue = true;
            channel.eventLoop().execute(flush);
        }
    }

    private ByteBuf tagged(int link, ByteBuf frames) {
        if (current != link) {
            current = link;
            int start = frames.readerIndex() - TAG_ROOM;
            frames.setIntLE(start, TAG_LENGTH);
            frames.setIntLE(start + Integer.BYTES, link);
            frames.readerIndex(start);
        }
        return frames;
    }

    private void writeRest() {
        if (rest != null) {
            ByteBuf first = rest;
            rest = null;
            queue.add(first, channel.voidPromise());
        }
    }

    /** Event loop only. */
    void flush() {
        isFlushDue = false;
        lock.lock();
        try {
            writeRest();
        } finally {
            lock.unlock();
        }
        channel.flush();
    }

    /** See {@link FrameLink#tryWriteDirectly}. Any thread. */
    boolean tryWriteDirectly(int link, ByteBuf frames) {
        if (isBusy
                || !(channel instanceof ClientSocketChannel socket)
                || !socket.allowsDirectWrite(frames)
                || !lock.tryLock()) {
            return false;
        }
        try {
            if (rest != null || queue.isPacing() || !socket.isDrained()) {
                return false;
            }
            writeSome(socket, tagged(link, frames));
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void writeSome(ClientSocketChannel socket, ByteBuf frames) {
        try {
            frames.skipBytes(socket.write(frames.internalNioBuffer(frames.readerIndex(), frames.readableBytes())));
        } catch (IOException e) {
            // The event loop gets the same error when it writes the remainder, and closes the socket.
        }
        if (frames.isReadable()) {
            rest = frames;
            channel.eventLoop().execute(flush);
        } else {
            frames.release();
        }
    }

    /** Writes the tag that closes a link. Event loop only. */
    ChannelFuture writeEndTag(int link) {
        ByteBuf tag = channel.alloc().directBuffer(TAG_ROOM);
        tag.writeIntLE(TAG_LENGTH).writeIntLE(link | ENDS);
        ChannelPromise written = channel.newPromise();
        lock.lock();
        try {
            writeRest();
            if (current == link) {
                current = -1;
            }
            queue.add(tag, written);
        } finally {
            lock.unlock();
        }
        channel.flush();
        return written;
    }

    /** Flushes, then closes the socket. Event loop only. */
    void closeAfterAll() {
        flush();
        queue.add(Unpooled.EMPTY_BUFFER, channel.newPromise().addListener(ChannelFutureListener.CLOSE));
        channel.flush();
    }
}
