package io.epona.protocol.transport;

import io.epona.buffer.NioBuffer;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.CompositeByteBuf;
import io.epona.shaded.io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;

/** A large frame whose readable bytes are only its start. A {@link FrameTail} has the rest. Event loop only. */
final class StreamedFrame extends CompositeByteBuf {
    private final FrameTail tail;

    /** Takes ownership of both parts. */
    StreamedFrame(ByteBuf head, FrameTail tail) {
        super(PooledByteBufAllocator.DEFAULT, true, 2);
        this.tail = tail;
        int start = head.readerIndex();
        addComponent(true, head.readerIndex(0));
        readerIndex(start);
    }

    /** How many bytes of any frame have not been read yet. */
    static int remaining(ByteBuf frame) {
        return frame.readableBytes() + (frame instanceof StreamedFrame streamed ? streamed.tail.remaining() : 0);
    }

    /**
     * Reads the next bytes of any frame, at most this many. The caller owns the result, which is null if it has to
     * {@link #park}.
     */
    static ByteBuf take(ByteBuf frame, int maxLength) {
        return frame instanceof StreamedFrame streamed && !frame.isReadable()
                ? streamed.readTail(maxLength)
                : frame.readRetainedSlice(Math.min(maxLength, frame.readableBytes()));
    }

    /** See {@link FrameTail#park}. */
    void park(Runnable resume) {
        tail.park(resume);
    }

    private ByteBuf readTail(int maxLength) {
        int length = tail.fetch(maxLength);
        if (length == 0) {
            return null;
        }
        ByteBuf content = alloc().directBuffer(length, length);
        ByteBuffer memory = content.internalNioBuffer(0, length);
        NioBuffer view = new NioBuffer();
        view.wrap(memory, memory.position(), length);
        tail.read(view, 0, length);
        return content.writerIndex(length);
    }

    @Override
    protected void deallocate() {
        super.deallocate();
        tail.close();
    }
}
