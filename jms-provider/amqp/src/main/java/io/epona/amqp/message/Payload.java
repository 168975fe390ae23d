package io.epona.amqp.message;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/** The encoded sections of an outgoing message. Their end, mostly the body, is not copied from the stored message. */
public final class Payload {
    private final byte[] head;
    private final ByteBuffer tail;

    /** @param tail on the heap, and not changed afterwards */
    Payload(byte[] head, ByteBuffer tail) {
        this.head = head;
        this.tail = tail.slice();
    }

    /** In bytes. */
    public int length() {
        return head.length + tail.limit();
    }

    /** The memory that this keeps alive. */
    public long heldBytes() {
        return (long) head.length + tail.array().length;
    }

    /** Appends a range of the bytes to a buffer. */
    public void writeTo(ByteBuf out, int offset, int length) {
        int fromHead = Math.clamp(head.length - offset, 0, length);
        out.writeBytes(head, Math.min(offset, head.length), fromHead)
                .writeBytes(tail.array(), tail.arrayOffset() + Math.max(0, offset - head.length), length - fromHead);
    }

    /** Copies the bytes into a new buffer. */
    ByteBuffer join() {
        return join(ByteBuffer.allocate(length()));
    }

    /** Copies the bytes into an empty buffer, and flips it. */
    ByteBuffer join(ByteBuffer target) {
        return target.put(head).put(tail.duplicate()).flip();
    }
}
