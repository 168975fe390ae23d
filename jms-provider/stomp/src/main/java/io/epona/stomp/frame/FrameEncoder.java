package io.epona.stomp.frame;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Builds one frame for a client. */
public final class FrameEncoder {
    private final StompVersion version;
    private final StringBuilder head = new StringBuilder(256);
    private ByteBuffer body = ByteBuffer.allocate(0);

    /** @param version decides how headers are escaped */
    public FrameEncoder(String command, StompVersion version) {
        this.version = version;
        head.append(command).append('\n');
    }

    /** Adds a header, unless its value is null. */
    public FrameEncoder header(String name, Object value) {
        if (value != null) {
            version.escape(name, true, head);
            version.escape(value.toString(), false, head.append(':'));
            head.append('\n');
        }
        return this;
    }

    /** Sets the body. The caller adds {@code content-length}, which a body with a NUL needs. */
    public FrameEncoder body(ByteBuffer content) {
        body = content;
        return this;
    }

    /** Returns the frame, which the caller releases. */
    public ByteBuf encode(ByteBufAllocator allocator) {
        byte[] headBytes = head.toString().getBytes(StandardCharsets.UTF_8);
        return allocator
                .ioBuffer(headBytes.length + body.remaining() + 2)
                .writeBytes(headBytes)
                .writeByte('\n')
                .writeBytes(body.slice())
                .writeByte(0);
    }
}
