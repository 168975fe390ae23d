package io.epona.stomp.frame;

import io.epona.protocol.ErrorCode;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.shaded.io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Splits a client's bytes into frames. It buffers only what has arrived, whatever length a frame announces, and scans
 * no byte twice. It must not be used after it has thrown {@link StompException}. Not thread-safe.
 */
public final class FrameReader {
    /** The limit of a frame's command and headers, with their line ends and the empty line, in bytes. */
    public static final int MAX_HEAD_LENGTH = 64 * 1024;
    /** The limit of a frame's headers. */
    public static final int MAX_HEADERS = 1_000;

    private static final int MAX_BODY_BEFORE_LOGIN = 1_024;
    private static final byte[] NO_BODY = {};

    private ByteBuf input = Unpooled.EMPTY_BUFFER;
    private StompVersion version = StompVersion.V1_0;
    private int maxBodyLength = MAX_BODY_BEFORE_LOGIN;
    /** How many unread bytes are known not to end the current line or body. */
    private int scanned;

    // The incomplete frame.
    private Command command;
    private Map<String, String> headers;
    private int headerCount;
    private int headLength;
    private boolean isInBody;
    /** Negative if the body ends at the first NUL. */
    private long contentLength;

    /** Sets what applies to the frames after {@code CONNECT}. */
    public void configure(StompVersion newVersion, int newMaxBodyLength) {
        version = newVersion;
        maxBodyLength = newMaxBodyLength;
    }

    /** Copies the readable bytes. */
    public void add(ByteBuf bytes) {
        if (input == Unpooled.EMPTY_BUFFER) {
            input = Unpooled.buffer(bytes.readableBytes());
        }
        input.writeBytes(bytes);
    }

    /** Returns the next frame; null if it is incomplete. */
    public Frame next() {
        while (!isInBody) {
            String line = readLine();
            if (line == null) {
                return null;
            }
            onLine(line);
        }
        byte[] body = readBody();
        if (body == null) {
            return null;
        }
        Frame frame = new Frame(command, headers, body);
        reset();
        return frame;
    }

    /** The {@code receipt} header of the incomplete frame; null if none has been read. */
    public String receipt() {
        return headers == null ? null : headers.get("receipt");
    }

    private String readLine() {
        int length = find('\n');
        if (headLength + (length < 0 ? scanned : length + 1) > MAX_HEAD_LENGTH) {
            throw new StompException(ErrorCode.FRAME_TOO_LONG, "headers are too long: limit=" + MAX_HEAD_LENGTH);
        } else if (length < 0) {
            return null;
        }
        int start = input.readerIndex();
        input.skipBytes(length + 1);
        headLength += length + 1;
        if (length > 0 && input.getByte(start + length - 1) == '\r') {
            length--;
        }
        if (!ByteBufUtil.isText(input, start, length, StandardCharsets.UTF_8)) {
            throw StompException.malformed("command or header is not UTF-8: length=" + length);
        }
        return input.toString(start, length, StandardCharsets.UTF_8);
    }

    /** Returns the number of unread bytes before this one; -1 if it has not arrived. */
    private int find(char wanted) {
        int index = input.indexOf(input.readerIndex() + scanned, input.writerIndex(), (byte) wanted);
        scanned = index < 0 ? input.readableBytes() : 0;
        return index < 0 ? -1 : index - input.readerIndex();
    }

    private void onLine(String line) {
        if (command == null && line.isEmpty()) {
            // A heartbeat.
            headLength = 0;
        } else if (command == null) {
            command = Command.parse(line);
            headers = new LinkedHashMap<>();
        } else if (line.isEmpty()) {
            isInBody = true;
            contentLength = new Frame(command, headers, NO_BODY).number(-1, "content-length");
        } else {
            onHeader(line);
        }
    }

    private void onHeader(String line) {
        int colon = line.indexOf(':');
        if (++headerCount > MAX_HEADERS) {
            throw new StompException(ErrorCode.FRAME_TOO_LONG, "too many headers: limit=" + MAX_HEADERS);
        } else if (colon < 1 || line.indexOf('\0') >= 0) {
            throw StompException.malformed("header is not name:value: command=" + command + " index=" + headerCount);
        }
        headers.putIfAbsent(unescape(line.substring(0, colon)), unescape(line.substring(colon + 1)));
    }

    private String unescape(String text) {
        return switch (command) {
            case CONNECT -> text;
            // Clients disagree on this frame: stomp.py escapes its headers, and Spring does not.
            case STOMP -> StompVersion.V1_2.unescape(text, true);
            default -> version.unescape(text, false);
        };
    }

    private byte[] readBody() {
        long length = contentLength >= 0 ? contentLength : find('\0');
        if (Math.max(length, scanned) > maxBodyLength) {
            throw new StompException(ErrorCode.MESSAGE_TOO_LONG, "body is too long: limit=" + maxBodyLength);
        } else if (length < 0 || input.readableBytes() <= length) {
            return null;
        }
        byte[] body = length == 0 ? NO_BODY : new byte[(int) length];
        if (input.readBytes(body).readByte() != 0) {
            throw StompException.malformed("body does not end with NUL: contentLength=" + length);
        }
        return body;
    }

    private void reset() {
        command = null;
        headers = null;
        headerCount = 0;
        headLength = 0;
        isInBody = false;
    }

    /** Frees the bytes that have been read, once they outnumber the others. */
    public void compact() {
        if (input.readerIndex() >= input.readableBytes()) {
            ByteBuf former = input;
            input = former.isReadable() ? Unpooled.copiedBuffer(former) : Unpooled.EMPTY_BUFFER;
            former.release();
        }
    }

    /** Discards all input. */
    public void clear() {
        input.skipBytes(input.readableBytes());
        scanned = 0;
        compact();
        reset();
    }

    /** The bytes that have arrived, and are not yet part of a frame. */
    public int unreadBytes() {
        return input.readableBytes();
    }

    /** About the memory that the input occupies. */
    public long heldBytes() {
        return input.writerIndex() + 2L * headLength + 128L * headerCount;
    }
}
