package io.epona.stomp.transport;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.stomp.frame.StompException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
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
    private static final int FINAL = 0x80;
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    /** The longest payload whose length fits in the second byte, and the limit for control frames. */
    private static final int MAX_SHORT_LENGTH = 125;

    private static final int LENGTH_16 = 126;
    private static final int LENGTH_64 = 127;

    private static final int RESERVED = 0x70;
    private static final int MASKED = 0x80;
    private static final int MASK_LENGTH = 4;

    private final Consumer<ByteBuf> onData;
    private final Consumer<byte[]> onPing;
    private final ByteBuffer header = ByteBuffer.allocate(2 + Long.BYTES + MASK_LENGTH);
    private final ByteArrayOutputStream ping = new ByteArrayOutputStream(0);
    private boolean isInPayload;
    private boolean isInMessage;
    private int opcode;
    private long length;
    private long position;

    /** @param onData must copy what it keeps */
    WebSocketDecoder(Consumer<ByteBuf> onData, Consumer<byte[]> onPing) {
        this.onData = onData;
        this.onPing = onPing;
    }

    /**
     * Reads all bytes, and unmasks them in place.
     *
     * @return false once the client has sent its close frame
     * @throws StompException for a malformed frame
     */
    boolean read(ByteBuf in) {
        while (in.isReadable() && opcode != CLOSE) {
            if (isInPayload) {
                readPayload(in);
            } else {
                header.put(in.readByte());
                if (header.position() >= 2) {
                    onHeaderByte();
                }
            }
            if (isInPayload && position == length) {
                endFrame();
            }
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

    private void readPayload(ByteBuf in) {
        ByteBuf payload = in.readSlice((int) Math.min(in.readableBytes(), length - position));
        int mask = header.position() - MASK_LENGTH;
        for (int i = 0; i < payload.writerIndex(); i++) {
            payload.setByte(i, payload.getByte(i) ^ header.get(mask + (int) (position++ % MASK_LENGTH)));
        }
        if (opcode < CLOSE) {
            onData.accept(payload);
        } else if (opcode == PING) {
            ping.writeBytes(ByteBufUtil.getBytes(payload));
        }
    }

    private void endFrame() {
        isInPayload = false;
        header.clear();
        if (opcode == PING) {
            onPing.accept(ping.toByteArray());
            ping.reset();
        }
    }
}
