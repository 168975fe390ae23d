package io.epona.protocol.message;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesEncoder;
import io.epona.protocol.wire.ValuesEncoder.EntriesEncoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Appends the fields of a message or of encoded values to a buffer. Throws an {@link UnencodableMessageException}
 * instead of writing beyond a limit. Not thread-safe.
 */
final class FieldWriter {
    static final byte[] NOTHING = {};

    /** The length of encoded values that have no entry. */
    static final int VALUES_OVERHEAD = Protocol.HEADER_LENGTH + ValuesEncoder.BLOCK_LENGTH + EntriesEncoder.HEADER_SIZE;

    /** The length of an entry without its name and content. */
    static final int ENTRY_OVERHEAD = EntriesEncoder.sbeBlockLength() + Short.BYTES + Integer.BYTES;

    private MutableDirectBuffer buffer;
    private int start;
    private int position;
    private int limit;

    void begin(MutableDirectBuffer target, int offset, int maxLength) {
        // Skipping a redundant store avoids the garbage collector's write barrier.
        if (buffer != target) {
            buffer = target;
        }
        start = offset;
        position = offset;
        limit = maxLength;
    }

    MutableDirectBuffer buffer() {
        return buffer;
    }

    int start() {
        return start;
    }

    int position() {
        return position;
    }

    /** The number of bytes written. */
    int length() {
        return position - start;
    }

    /** Returns the offset of the next bytes, which the caller writes. */
    int claim(long length) {
        requireRoom(length);
        int at = position;
        position = at + (int) length;
        return at;
    }

    void requireRoom(long length) {
        requireWithin(length() + length, limit);
    }

    static void requireWithin(long length, int limit) {
        if (length > limit) {
            throw new UnencodableMessageException(
                    ErrorCode.MESSAGE_TOO_LONG, "message is too long: length=" + length + " limit=" + limit);
        }
    }

    static void requireShort(String field, int length) {
        if (length > Protocol.MAX_TEXT_LENGTH) {
            throw new UnencodableMessageException(
                    ErrorCode.INVALID_MESSAGE,
                    "field is too long: field=" + field + " length=" + length + " limit=" + Protocol.MAX_TEXT_LENGTH);
        }
    }

    /** Encodes text. A character takes at least one byte, so text that is far too long is rejected without a copy. */
    byte[] encode(String text) {
        requireRoom(Integer.BYTES + (long) text.length());
        return Utf8.encode(text);
    }

    void putHeader(int blockLength, int templateId) {
        buffer.putLong(claim(Protocol.HEADER_LENGTH), SbeHeader.of(blockLength, templateId), ByteOrder.LITTLE_ENDIAN);
    }

    /** For a few bytes, this is much faster than {@code setMemory}. */
    void putZeros(int length) {
        assert length % Short.BYTES == 0;
        int at = claim(length);
        if (length >= Long.BYTES) {
            for (; at < position - Long.BYTES; at += Long.BYTES) {
                buffer.putLong(at, 0);
            }
            buffer.putLong(position - Long.BYTES, 0);
        } else {
            for (; at < position; at += Short.BYTES) {
                buffer.putShort(at, (short) 0);
            }
        }
    }

    /** Writes the length of a {@code shortText}, and returns the offset of its content. */
    int claimShortData(String field, int length) {
        requireShort(field, length);
        int at = claim(Short.BYTES + length);
        buffer.putShort(at, (short) length, ByteOrder.LITTLE_ENDIAN);
        return at + Short.BYTES;
    }

    /** Writes the length of a {@code data}, and returns the offset of its content. */
    int claimData(int length) {
        int at = claim(Integer.BYTES + (long) length);
        buffer.putInt(at, length, ByteOrder.LITTLE_ENDIAN);
        return at + Integer.BYTES;
    }

    /** Copies bytes without a length. */
    void put(DirectBuffer source, int offset, int length) {
        buffer.putBytes(claim(length), source, offset, length);
    }

    void putValuesHeader(int count) {
        if (count > Protocol.MAX_GROUP_COUNT) {
            throw new UnencodableMessageException(
                    ErrorCode.INVALID_MESSAGE,
                    "message has too many values: count=" + count + " limit=" + Protocol.MAX_GROUP_COUNT);
        }
        putHeader(ValuesEncoder.BLOCK_LENGTH, ValuesEncoder.TEMPLATE_ID);
        int group = claim(EntriesEncoder.HEADER_SIZE);
        buffer.putShort(group, (short) EntriesEncoder.sbeBlockLength(), ByteOrder.LITTLE_ENDIAN);
        buffer.putShort(group + Short.BYTES, (short) count, ByteOrder.LITTLE_ENDIAN);
    }

    void putValue(byte[] name, Object value) {
        ValueKind kind = TypedValueCodec.requireKindOf(value);
        byte[] content = switch (kind) {
            case TEXT -> encode((String) value);
            case BYTES -> (byte[]) value;
            default -> NOTHING;
        };
        putValue(kind.value(), TypedValueCodec.bitsOf(kind, value), name, content);
    }

    void putValue(short kind, long bits, byte[] name, byte[] content) {
        int nameAt = claimValue(kind, bits, name.length, content.length);
        if (name.length > 0) {
            buffer.putBytes(nameAt, name);
        }
        if (content.length > 0) {
            buffer.putBytes(position - content.length, content);
        }
    }

    /** Copies a reader's current value. */
    void putValue(ValueReader value) {
        int contentLength = value.contentLength();
        int nameAt = claimValue(value.rawKind(), value.bits(), value.nameLength(), contentLength);
        buffer.putBytes(nameAt, value.buffer(), value.nameOffset(), value.nameLength());
        buffer.putBytes(position - contentLength, value.buffer(), value.contentOffset(), contentLength);
    }

    /** Writes an entry apart from its name and its content, with which it ends. Returns the offset of the name. */
    private int claimValue(short kind, long bits, int nameLength, int contentLength) {
        requireShort("name", nameLength);
        int block = claim((long) ENTRY_OVERHEAD + nameLength + contentLength);
        int nameAt = block + EntriesEncoder.sbeBlockLength() + Short.BYTES;
        buffer.putByte(block + EntriesEncoder.kindEncodingOffset(), (byte) kind);
        buffer.putLong(block + EntriesEncoder.bitsEncodingOffset(), bits, ByteOrder.LITTLE_ENDIAN);
        buffer.putShort(nameAt - Short.BYTES, (short) nameLength, ByteOrder.LITTLE_ENDIAN);
        buffer.putInt(nameAt + nameLength, contentLength, ByteOrder.LITTLE_ENDIAN);
        return nameAt;
    }
}
