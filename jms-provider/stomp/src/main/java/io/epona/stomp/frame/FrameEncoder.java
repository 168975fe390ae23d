package io.epona.stomp.frame;

import io.epona.gateway.message.Utf8Check;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Builds one frame for a client. */
public final class FrameEncoder {
    private static final ByteBuffer NO_BODY = ByteBuffer.allocate(0);

    private final StompVersion version;
    private byte[] head = new byte[384];
    private int headLength;
    private ByteBuffer body = NO_BODY;

    /** @param version decides how headers are escaped */
    public FrameEncoder(String command, StompVersion version) {
        this.version = version;
        append(command, '\n');
    }

    /** Adds a header, unless its value is null. */
    public FrameEncoder header(String name, Object value) {
        if (value != null) {
            append(name, ':');
            append(value.toString(), '\n');
        }
        return this;
    }

    private void append(String text, char end) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int longest = headLength + 2 * bytes.length + 1;
        if (longest > head.length) {
            head = Arrays.copyOf(head, Math.max(longest, 2 * head.length));
        }
        headLength = version.escape(bytes, end == ':', head, headLength);
        head[headLength++] = (byte) end;
    }

    /** Sets the body, from a heap buffer. The caller adds {@code content-length}, which a body with a NUL needs. */
    public FrameEncoder body(ByteBuffer content) {
        body = content;
        return this;
    }

    /** The length of the whole frame, in bytes. */
    public int length() {
        return headLength + body.remaining() + 2;
    }

    /** Whether the frame is UTF-8, as its headers always are. */
    public boolean isText() {
        return Utf8Check.isValid(body);
    }

    /** Appends the frame to a buffer, and returns that. */
    public ByteBuf writeTo(ByteBuf out) {
        return out.writeBytes(head, 0, headLength)
                .writeByte('\n')
                .writeBytes(body.array(), body.arrayOffset() + body.position(), body.remaining())
                .writeByte(0);
    }
}
