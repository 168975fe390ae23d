package io.epona.protocol.transport;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufAllocator;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelFutureListener;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The outgoing side of a socket. Frames of different links are told apart by marks, which the first link alone never needs:
 *
 * <pre>
 * mark:  int32 length = 4 | int32 number of the link that the next frames belong to; with the highest bit set, it ends
 * frame: int32 length     | SBE header and body
 * </pre>
 *
 * <p>Written by the event loop and, while that has nothing to write, by any one thread that waits for an answer.
 */
final class SocketWriter {
    /** The length that makes a mark, less than that of any frame. */
    static final int MARK_LENGTH = Integer.BYTES;
    /** In a mark: the link ends here. */
    static final int ENDS = 1 << 31;
    /** What a mark takes, its length field included. */
    static final int MARK_ROOM = 2 * Integer.BYTES;

    /** If something comes for more links than this at once, what they have to say next is worth gathering. */
    private static final int FEW_LINKS = 2;

    private final Channel channel;
    private final Runnable flush = this::flush;
    private final ReentrantLock lock = new ReentrantLock();
    /** Whose frames were written last. */
    private int current;
    /** What the socket did not take of the frames that a thread wrote; nothing may go before it. */
    private ByteBuf rest;

    private boolean isShared;
    private boolean isFlushDue;
    private volatile boolean isBusy;

    SocketWriter(Channel channel) {
        this.channel = channel;
    }

    /** What a link writes that has only its mark to say. */
    static ByteBuf noFrames(ByteBufAllocator allocator) {
        return allocator.directBuffer(MARK_ROOM).setIndex(MARK_ROOM, MARK_ROOM);
    }

    /** There is more than one link from now on. Event loop only. */
    void share() {
        isShared = true;
    }

    /** Says for how many links something came at once. Event loop only. */
    void onRead(int linkCount) {
        boolean isNowBusy = linkCount > FEW_LINKS;
        if (isBusy != isNowBusy) {
            isBusy = isNowBusy;
        }
    }

    /** Writes whole frames, before which there is room for a mark, and takes over the buffer. Event loop only. */
    void write(int link, ByteBuf frames) {
        lock.lock();
        try {
            writeRest();
            channel.write(marked(link, frames), channel.voidPromise());
        } finally {
            lock.unlock();
        }
        if (!isShared) {
            channel.flush();
        } else if (!isFlushDue) {
            // Other links are likely to write in this turn of the event loop, too.
            isFlushDue = true;
            channel.eventLoop().execute(flush);
        }
    }

    private ByteBuf marked(int link, ByteBuf frames) {
        if (current != link) {
            current = link;
            int start = frames.readerIndex() - MARK_ROOM;
            frames.setIntLE(start, MARK_LENGTH);
            frames.setIntLE(start + Integer.BYTES, link);
            frames.readerIndex(start);
        }
        return frames;
    }

    private void writeRest() {
        if (rest != null) {
            ByteBuf first = rest;
            rest = null;
            channel.write(first, channel.voidPromise());
        }
    }

    private void flush() {
        isFlushDue = false;
        lock.lock();
        try {
            writeRest();
        } finally {
            lock.unlock();
        }
        channel.flush();
    }

    /** See {@link FrameLink#writeHere}. Any thread. */
    boolean writeHere(int link, ByteBuf frames) {
        if (isBusy || !(channel instanceof ClientChannel socket) || !lock.tryLock()) {
            return false;
        }
        try {
            if (rest != null || !socket.isDrained()) {
                return false;
            }
            writeSome(socket, marked(link, frames));
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void writeSome(ClientChannel socket, ByteBuf frames) {
        try {
            frames.skipBytes(socket.write(frames.internalNioBuffer(frames.readerIndex(), frames.readableBytes())));
        } catch (IOException e) {
            // The event loop meets the same when it writes the rest, and ends the socket.
        }
        if (frames.isReadable()) {
            rest = frames;
            channel.eventLoop().execute(flush);
        } else {
            frames.release();
        }
    }

    /** Says that a link ends. Event loop only. */
    ChannelFuture markEnd(int link) {
        ByteBuf mark = channel.alloc().directBuffer(MARK_ROOM);
        mark.writeIntLE(MARK_LENGTH).writeIntLE(link | ENDS);
        lock.lock();
        try {
            writeRest();
            if (current == link) {
                current = -1;
            }
            return channel.writeAndFlush(mark);
        } finally {
            lock.unlock();
        }
    }

    /** Closes the socket once all that was written has left. Event loop only. */
    void closeAfterAll() {
        flush();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
}
