package io.epona.protocol.transport;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.Protocol;
import io.epona.protocol.loop.FrameBufferPool;
import io.epona.protocol.loop.NettyThreadLocalCleaner;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.epona.shaded.io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Batches outgoing frames, so that those of one duty cycle leave in one write. Its memory is pooled, so a frame
 * allocates nothing. Not thread-safe.
 */
public final class OutgoingFrameBuffer {
    /** Enough for a few short frames, which is all that most connections send at a time. */
    private static final int FIRST_CHUNK_LENGTH = 1024;

    private static final int CHUNK_LENGTH = 64 * 1024;

    private final IntFunction<ByteBuf> allocator;

    /** Null for none. */
    private final FrameBufferPool pool;

    /** Null for none. */
    private final OutboundFrameMemoryBudget budget;

    private final ArrayDeque<ByteBuf> full = new ArrayDeque<>();
    private final NioBuffer view = new NioBuffer();
    private final Supplier<ByteBuf> chunks = this::takeChunk;
    private ByteBuf current;
    private long length;

    /** Where the last frame starts in the current chunk. */
    private int lastStart;

    private long frameCount;

    /** For an event loop. */
    public OutgoingFrameBuffer() {
        this(OutgoingFrameBuffer::allocatePooled, null, null);
    }

    /** @param pool for a buffer that any thread may fill */
    public OutgoingFrameBuffer(FrameBufferPool pool) {
        this(pool::take, pool, null);
    }

    private OutgoingFrameBuffer(
            IntFunction<ByteBuf> allocator, FrameBufferPool pool, OutboundFrameMemoryBudget budget) {
        this.allocator = allocator;
        this.pool = pool;
        this.budget = budget;
    }

    /** For an event loop; charges all that it allocates to a budget. */
    public static OutgoingFrameBuffer charging(OutboundFrameMemoryBudget budget) {
        return new OutgoingFrameBuffer(OutgoingFrameBuffer::allocatePooled, null, budget);
    }

    /** For an occasional short frame, which then needs no direct memory. */
    public static OutgoingFrameBuffer onHeap() {
        return new OutgoingFrameBuffer(Unpooled::buffer, null, null);
    }

    private ByteBuf allocate(int chunkLength) {
        if (budget != null) {
            budget.charge(chunkLength);
        }
        return allocator.apply(chunkLength);
    }

    private static ByteBuf allocatePooled(int chunkLength) {
        boolean isBare = NettyThreadLocalCleaner.areNone();
        try {
            return PooledByteBufAllocator.DEFAULT.directBuffer(chunkLength);
        } finally {
            NettyThreadLocalCleaner.clear(isBare);
        }
    }

    /**
     * Starts a frame: encode SBE header and body at {@link #offset()} of the returned buffer, then call {@link #end}.
     *
     * @param maxLength of header and body
     */
    public MutableDirectBuffer begin(int maxLength) {
        int needed = Protocol.LENGTH_PREFIX + maxLength;
        frameCount++;
        boolean isChunkFull = current != null && current.capacity() - current.writerIndex() < needed;
        if (isChunkFull) {
            full.add(current);
            current = null;
        }
        if (current == null) {
            // A chunk that was ended early shows no demand. Each of thousands of closing sessions may end one.
            int chunkLength = isChunkFull ? CHUNK_LENGTH : FIRST_CHUNK_LENGTH;
            int room = SocketWriter.TAG_ROOM;
            current = allocate(Math.max(chunkLength, room + needed));
            current.setIndex(room, room);
            ByteBuffer bytes = current.internalNioBuffer(0, current.capacity()).order(ByteOrder.LITTLE_ENDIAN);
            view.wrap(bytes, bytes.position(), current.capacity());
        }
        return view;
    }

    /** The offset of the frame's SBE header in the buffer. */
    public int offset() {
        return current.writerIndex() + Protocol.LENGTH_PREFIX;
    }

    /** Ends the frame; {@code length} counts SBE header and body. */
    public void end(int length) {
        int start = current.writerIndex();
        view.putInt(start, length);
        current.writerIndex(start + Protocol.LENGTH_PREFIX + length);
        this.length += Protocol.LENGTH_PREFIX + length;
        lastStart = start;
        if (current.capacity() > Protocol.LARGE_FRAME_LENGTH) {
            full.add(current);
            current = null;
        }
    }

    /**
     * Runs a task once the frame that was just ended has been sent or dropped; see {@link FrameBufferPool.Chunk}. Needs
     * a pool. No later frame shares its buffer, because one of another session could wait behind a large frame.
     */
    public void afterLastFrame(Runnable task) {
        if (current != null) {
            full.add(current);
            current = null;
        }
        ((FrameBufferPool.Chunk) full.getLast()).onRelease(task);
    }

    /**
     * Adds a large frame that ends with a message, which it shares with other frames. Needs a budget.
     *
     * @param head the frame up to the message
     * @param number identifies the message
     */
    public void addShared(DirectBuffer head, long number, int checksum, DirectBuffer message, int offset, int size) {
        addLarge(budget.messages().append(startLarge(head, size), number, checksum, message, offset, size));
    }

    /**
     * Adds a frame that ends with bytes which never change, without copying them. Needs a pool.
     *
     * @param head the frame up to those bytes
     */
    public void addShared(DirectBuffer head, ByteBuffer rest) {
        addLarge(pool.append(startLarge(head, rest.remaining()), rest));
    }

    /**
     * Adds a large frame whose end is read as it is sent. The link must
     * {@linkplain FrameLink#hasFragments have fragments}, or a {@link FrameAssembler}.
     *
     * @param head the frame up to the tail
     */
    public void addStreamed(DirectBuffer head, FrameTail tail) {
        addLarge(new StreamedFrame(startLarge(head, tail.remaining()), tail));
    }

    private ByteBuf startLarge(DirectBuffer head, int restLength) {
        byte[] bytes = new byte[head.capacity()];
        head.getBytes(0, bytes);
        int room = SocketWriter.TAG_ROOM;
        ByteBuf first = allocate(room + Protocol.LENGTH_PREFIX + bytes.length).setIndex(room, room);
        return first.writeIntLE(bytes.length + restLength).writeBytes(bytes);
    }

    private void addLarge(ByteBuf frame) {
        frameCount++;
        if (current != null) {
            full.add(current);
            current = null;
        }
        length += StreamedFrame.remaining(frame);
        full.add(frame);
    }

    /** Whether a buffer that is written to a link is a large frame, which always has a buffer of its own. */
    static boolean isLargeFrame(ByteBuf frames) {
        return StreamedFrame.remaining(frames) > Protocol.LENGTH_PREFIX + Protocol.LARGE_FRAME_LENGTH;
    }

    /** Identifies the frame that was ended last, for {@link #appendToBatch}. */
    public long lastFrame() {
        return frameCount;
    }

    /**
     * Appends a message to a frame, which becomes a {@link MessageBatch} with this template id.
     *
     * @return false if nothing was appended: the frame is full, has been written, or is no longer the last
     */
    public boolean appendToBatch(
            long frame, int templateId, int checksum, DirectBuffer message, int offset, int messageLength) {
        if (frame != frameCount || current == null) {
            return false;
        }
        int start = current.writerIndex();
        int end = start + MessageBatch.ENTRY_HEADER_LENGTH + messageLength;
        int body = lastStart + Protocol.LENGTH_PREFIX;
        if (end > current.capacity() || end - body > MessageBatch.MAX_LENGTH) {
            return false;
        }
        view.putBytes(
                MessageBatch.putEntryHeader(view, start, checksum, messageLength), message, offset, messageLength);
        view.putInt(lastStart, end - body);
        view.putShort(body + MessageHeaderEncoder.templateIdEncodingOffset(), (short) templateId);
        current.writerIndex(end);
        length += end - start;
        return true;
    }

    /** Whether a large frame waits to be written. */
    public boolean hasLargeFrame() {
        return length > Protocol.LARGE_FRAME_LENGTH && full.stream().anyMatch(OutgoingFrameBuffer::isLargeFrame);
    }

    /** Whether there is nothing to send. */
    public boolean isEmpty() {
        return current == null && full.isEmpty();
    }

    /** How many bytes wait to be written. */
    public long length() {
        return length;
    }

    /** Writes all frames to the link and resets the buffer. On the link's event loop only. */
    public void writeTo(FrameLink link) {
        length = 0;
        if (!full.isEmpty()) {
            link.writeAll(chunks);
        } else if (current != null) {
            link.write(takeChunk());
        }
    }

    /** Returns null if there is none left. */
    ByteBuf takeChunk() {
        ByteBuf chunk = full.poll();
        if (chunk == null) {
            chunk = current;
            current = null;
            length = 0;
        }
        return chunk;
    }

    /**
     * Writes on the caller's thread if the link supports that.
     *
     * @return whether everything was written; if not, {@link #writeTo} sends the rest
     */
    public boolean tryWriteDirectly(FrameLink link) {
        while (!full.isEmpty()) {
            if (!tryWriteDirectly(link, full.peek())) {
                return false;
            }
            full.poll();
        }
        if (current != null) {
            if (!tryWriteDirectly(link, current)) {
                return false;
            }
            current = null;
        }
        return true;
    }

    private boolean tryWriteDirectly(FrameLink link, ByteBuf buffer) {
        int bufferLength = buffer.readableBytes();
        boolean isTaken = link.tryWriteDirectly(buffer);
        if (isTaken) {
            length -= bufferLength;
        }
        return isTaken;
    }

    /** Drops everything. */
    public void clear() {
        length = 0;
        for (ByteBuf buffer = full.poll(); buffer != null; buffer = full.poll()) {
            buffer.release();
        }
        if (current != null) {
            current.release();
            current = null;
        }
    }
}
