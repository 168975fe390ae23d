package io.epona.stomp.frame;

import io.epona.gateway.message.Utf8Check;
import io.epona.protocol.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Splits a client's bytes into frames. It buffers at most twice what has arrived, whatever length a frame announces,
 * and scans no byte twice. It must not be used after it has thrown {@link StompException}. Not thread-safe.
 */
public final class FrameReader {
    /** The limit of a frame's command and headers, with their line ends and the empty line, in bytes. */
    public static final int MAX_HEAD_LENGTH = 64 * 1024;
    /** The limit of a frame's headers. */
    public static final int MAX_HEADERS = 1_000;

    private static final int MAX_BODY_BEFORE_LOGIN = 1_024;

    /** The most by which a buffer exceeds what has arrived. */
    private static final int MAX_GROWTH = 4 * 1024 * 1024;

    private static final byte[] NOTHING = {};

    // The unread bytes are those from start to end.
    private byte[] input = NOTHING;
    private int start;
    private int end;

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

    /** Null until most of a body of known length has arrived. Its rest is then copied straight to this array. */
    private byte[] body;

    private int bodyFilled;

    /** Sets what applies to the frames after {@code CONNECT}. */
    public void configure(StompVersion newVersion, int newMaxBodyLength) {
        version = newVersion;
        maxBodyLength = newMaxBodyLength;
    }

    /** Copies the remaining bytes. */
    public void add(ByteBuffer bytes) {
        if (body != null) {
            int count = Math.min(bytes.remaining(), body.length - bodyFilled);
            bytes.get(body, bodyFilled, count);
            bodyFilled += count;
        }
        int count = bytes.remaining();
        if (count > input.length - end) {
            moveInput(end - start + Math.max(count, Math.min(end - start, MAX_GROWTH)));
        }
        bytes.get(input, end, count);
        end += count;
    }

    private void moveInput(int capacity) {
        byte[] moved = capacity == 0 ? NOTHING : new byte[capacity];
        System.arraycopy(input, start, moved, 0, end - start);
        input = moved;
        end -= start;
        start = 0;
    }

    /** Returns the next frame; null if it is incomplete. */
    public Frame next() {
        while (!isInBody) {
            if (!readLine()) {
                return null;
            }
        }
        if (!readBody()) {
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

    /** Returns false if the line is incomplete. */
    private boolean readLine() {
        int length = find('\n');
        if (headLength + (length < 0 ? scanned : length + 1) > MAX_HEAD_LENGTH) {
            throw new StompException(ErrorCode.FRAME_TOO_LONG, "headers are too long: limit=" + MAX_HEAD_LENGTH);
        } else if (length < 0) {
            return false;
        }
        int from = start;
        start += length + 1;
        headLength += length + 1;
        if (length > 0 && input[from + length - 1] == '\r') {
            length--;
        }
        if (!Utf8Check.isValid(input, from, length)) {
            throw StompException.malformed("command or header is not UTF-8: length=" + length);
        }
        onLine(from, from + length);
        return true;
    }

    /** Returns the number of unread bytes before this one; -1 if it has not arrived. */
    private int find(char wanted) {
        int index = indexOf(wanted, start + scanned, end);
        scanned = index < 0 ? end - start : 0;
        return index < 0 ? -1 : index - start;
    }

    private int indexOf(char wanted, int from, int to) {
        return ByteSearch.indexOf(input, from, to, (byte) wanted);
    }

    private String text(int from, int to) {
        return new String(input, from, to - from, StandardCharsets.UTF_8);
    }

    private void onLine(int from, int to) {
        if (command == null && from == to) {
            // A heartbeat.
            headLength = 0;
        } else if (command == null) {
            command = Command.parse(text(from, to));
            headers = new LinkedHashMap<>();
        } else if (from == to) {
            isInBody = true;
            contentLength = new Frame(command, headers, NOTHING).number(-1, "content-length");
        } else {
            onHeader(from, to);
        }
    }

    private void onHeader(int from, int to) {
        int colon = indexOf(':', from, to);
        if (++headerCount > MAX_HEADERS) {
            throw new StompException(ErrorCode.FRAME_TOO_LONG, "too many headers: limit=" + MAX_HEADERS);
        } else if (colon <= from || indexOf('\0', from, to) >= 0) {
            throw StompException.malformed("header is not name:value: command=" + command + " index=" + headerCount);
        }
        headers.putIfAbsent(unescape(text(from, colon)), unescape(text(colon + 1, to)));
    }

    private String unescape(String text) {
        return switch (command) {
            case CONNECT -> text;
            // Clients disagree on this frame: stomp.py escapes its headers, and Spring does not.
            case STOMP -> StompVersion.V1_2.unescape(text, true);
            default -> version.unescape(text, false);
        };
    }

    /** Returns false if the body or its NUL is incomplete. */
    private boolean readBody() {
        if (body == null) {
            long length = contentLength >= 0 ? contentLength : find('\0');
            if (Math.max(length, scanned) > maxBodyLength) {
                throw new StompException(ErrorCode.MESSAGE_TOO_LONG, "body is too long: limit=" + maxBodyLength);
            } else if (length < 0 || length - (end - start) > Math.min(end - start, MAX_GROWTH)) {
                return false;
            }
            body = length == 0 ? NOTHING : Arrays.copyOfRange(input, start, start + (int) length);
            bodyFilled = Math.min(body.length, end - start);
            start += bodyFilled;
        }
        // Input follows only once the body is full.
        if (start == end) {
            return false;
        } else if (input[start++] != 0) {
            throw StompException.malformed("body does not end with NUL: contentLength=" + body.length);
        }
        return true;
    }

    private void reset() {
        command = null;
        headers = null;
        headerCount = 0;
        headLength = 0;
        isInBody = false;
        body = null;
        bodyFilled = 0;
    }

    /** Frees the bytes that have been read, once they outnumber the others. */
    public void compact() {
        if (start >= end - start) {
            moveInput(end - start);
        }
    }

    /** Discards all input. */
    public void clear() {
        start = end;
        scanned = 0;
        compact();
        reset();
    }

    /** The bytes that have arrived, and are not yet part of a frame. */
    public int unreadBytes() {
        return bodyFilled + end - start;
    }

    /** About the memory that the input occupies. */
    public long heldBytes() {
        return (long) bodyFilled + end + 2L * headLength + 128L * headerCount;
    }
}
