package io.epona.stomp.transport;

import io.epona.stomp.frame.StompException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Turns a client's WebSocket frames into a stream of bytes, as they arrive. Message boundaries mean nothing to STOMP,
 * so no data frame is buffered, and its length needs no limit.
 *
 * <p>Netty's decoder does not fit the socket budget, because it returns only whole frames. A WebSocket frame may hold
 * any number of STOMP frames, so a valid one can exceed the budget's reserve, which fits one message. Before the login,
 * the limits of {@code CONNECT} would apply only after a whole frame had been buffered.
 */
final class WebSocketDecoder {
    static final int FINAL = 0x80;
    private static final int CONTINUATION = 0;
    static final int TEXT = 1;
    static final int BINARY = 2;
    static final int CLOSE = 8;
    private static final int PING = 9;
    static final int PONG = 10;
    /** The longest payload whose length fits in the second byte, and the limit for control frames. */
    static final int MAX_SHORT_LENGTH = 125;

    static final int LENGTH_16 = 126;
    static final int LENGTH_64 = 127;

    private static final int RESERVED = 0x70;
    private static final int MASKED = 0x80;
    private static final int MASK_LENGTH = 4;

    private final Consumer<ByteBuffer> onData;
    private final Consumer<byte[]> onPing;
    private final ByteBuffer header = ByteBuffer.allocate(2 + Long.BYTES + MASK_LENGTH);
    private final ByteBuffer control = ByteBuffer.allocate(MAX_SHORT_LENGTH);
    private boolean isInPayload;
    private boolean isInMessage;
    private int opcode;
    private long length;
    private long position;

    /** @param onData must copy what it keeps */
    WebSocketDecoder(Consumer<ByteBuffer> onData, Consumer<byte[]> onPing) {
        this.onData = onData;
        this.onPing = onPing;
    }

    /**
     * Reads all bytes. Their data is unmasked and moved together in place, so it is passed on in one piece.
     *
     * @return false once the client has sent its close frame
     * @throws StompException for a malformed frame
     */
    boolean read(ByteBuffer in) {
        ByteBuffer data = in.slice();
        try {
            while (in.hasRemaining() && opcode != CLOSE) {
                if (isInPayload) {
                    readPayload(in, data);
                } else {
                    header.put(in.get());
                    if (header.position() >= 2) {
                        onHeaderByte();
                    }
                }
                if (isInPayload && position == length) {
                    endFrame();
                }
            }
        } finally {
            // The data before a malformed frame takes effect too.
            onData.accept(data.flip());
        }
        return opcode != CLOSE;
    }

    private void onHeaderByte() {
        if ((header.get(0) & RESERVED) != 0 || (header.get(1) & MASKED) == 0) {
            throw StompException.malformed("WebSocket frame is not masked, or has reserved bits");
        }
        int shortLength = header.get(1) & LENGTH_64;
        int extension = shortLength == LENGTH_64 ? Long.BYTES : shortLength == LENGTH_16 ? Short.BYTES : 0;
        if (header.position() == 2 + extension + MASK_LENGTH) {
            length = extension == 0 ? shortLength : extension == Short.BYTES ? header.getChar(2) : header.getLong(2);
            beginFrame(header.get(0) & 0x0F, (header.get(0) & FINAL) != 0);
        }
    }

    private void beginFrame(int newOpcode, boolean isFinal) {
        boolean isValid = switch (newOpcode) {
            case CONTINUATION -> isInMessage;
            case TEXT, BINARY -> !isInMessage;
            case CLOSE, PING, PONG -> isFinal && length <= MAX_SHORT_LENGTH;
            default -> false;
        };
        if (!isValid || length < 0) {
            throw StompException.malformed(
                    "invalid WebSocket frame: opcode=" + newOpcode + " final=" + isFinal + " length=" + length);
        }
        opcode = newOpcode;
        isInMessage = opcode < CLOSE ? !isFinal : isInMessage;
        isInPayload = true;
        position = 0;
    }

    private void readPayload(ByteBuffer in, ByteBuffer data) {
        int count = (int) Math.min(in.remaining(), length - position);
        ByteBuffer out = opcode < CLOSE ? data : control;
        int mask = Integer.rotateLeft(
                header.getInt(header.position() - MASK_LENGTH), (int) (position % MASK_LENGTH) * Byte.SIZE);
        unmask(in, out, count, mask);
        position += count;
    }

    /** Both buffers are big-endian. They may overlap if the target is not ahead. */
    private static void unmask(ByteBuffer in, ByteBuffer out, int count, int mask) {
        long wideMask = (long) mask << Integer.SIZE | Integer.toUnsignedLong(mask);
        int from = in.position();
        int to = out.position();
        int done = 0;
        for (; done <= count - Long.BYTES; done += Long.BYTES) {
            out.putLong(to + done, in.getLong(from + done) ^ wideMask);
        }
        for (; done < count; done++) {
            out.put(to + done, (byte) (in.get(from + done) ^ Integer.rotateLeft(mask, (done + 1) * Byte.SIZE)));
        }
        in.position(from + count);
        out.position(to + count);
    }

    private void endFrame() {
        isInPayload = false;
        header.clear();
        if (opcode == PING) {
            onPing.accept(Arrays.copyOf(control.array(), control.position()));
        }
        control.clear();
    }
}
