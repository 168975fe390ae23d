package io.epona.protocol.message;

import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesDecoder;
import io.epona.protocol.wire.ValuesDecoder.EntriesDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * A cursor over encoded values: the properties of a message, or the body of a map or stream message. The broker stores
 * them unchecked, so no length is trusted; {@link #wrap} and {@link #next} throw a {@link MalformedMessageException}
 * for one that does not fit. Moving allocates nothing. Not thread-safe.
 */
public final class ValueReader {
    private DirectBuffer buffer;
    private int position;
    private int end;
    private int blockLength;
    private int remaining;
    private int block;
    private int nameLength;
    private int contentLength;

    /** Moves before the first value. No bytes are no values. */
    public ValueReader wrap(DirectBuffer newBuffer, int offset, int length) {
        // Skipping a redundant store avoids the garbage collector's write barrier.
        if (buffer != newBuffer) {
            buffer = newBuffer;
        }
        position = offset;
        end = offset + length;
        remaining = 0;
        if (length > 0) {
            readHeader();
        }
        return this;
    }

    /** Moves before the first of the entries with which a buffer begins, without a header. */
    ValueReader wrapEntries(DirectBuffer newBuffer, int length, int count) {
        wrap(newBuffer, 0, 0);
        end = length;
        blockLength = EntriesDecoder.sbeBlockLength();
        remaining = count;
        return this;
    }

    private void readHeader() {
        long header = buffer.getLong(skip(Protocol.HEADER_LENGTH), ByteOrder.LITTLE_ENDIAN);
        if (!SbeHeader.isOf(header, ValuesDecoder.TEMPLATE_ID, ValuesDecoder.BLOCK_LENGTH)) {
            throw SbeHeader.unexpected(header);
        }
        skip(SbeHeader.blockLength(header));
        int group = skip(EntriesDecoder.HEADER_SIZE);
        blockLength = FieldReader.unsignedShort(buffer, group);
        if (blockLength < EntriesDecoder.sbeBlockLength()) {
            throw new MalformedMessageException("block of a value is too short: length=" + blockLength);
        }
        remaining = FieldReader.unsignedShort(buffer, group + Short.BYTES);
    }

    /** Moves to the next value; false if there is none. */
    public boolean next() {
        if (remaining == 0) {
            return false;
        }
        block = skip(blockLength + Short.BYTES);
        nameLength = FieldReader.unsignedShort(buffer, position - Short.BYTES);
        skip(nameLength + Integer.BYTES);
        contentLength = buffer.getInt(position - Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
        skip(Integer.toUnsignedLong(contentLength));
        remaining--;
        return true;
    }

    /** Moves past the last value, and returns the {@link #position}. */
    public int skipAll() {
        while (remaining > 0) {
            next();
        }
        return position;
    }

    /** Returns the offset of the skipped bytes. */
    private int skip(long length) {
        int from = position;
        FieldReader.requireRemaining(length, end - from);
        position = from + (int) length;
        return from;
    }

    /** The offset after the current value. After the last property, the message's envelope begins there. */
    public int position() {
        return position;
    }

    /** The buffer that the offsets refer to. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** The kind of the current value; {@link ValueKind#NULL_VAL} if this version does not know it. */
    public ValueKind kind() {
        short raw = rawKind();
        return raw > ValueKind.BYTES.value() ? ValueKind.NULL_VAL : ValueKind.get(raw);
    }

    /** Whether this version can write the current value. It can read a name of 65,535 bytes, but not write one. */
    public boolean isEncodable() {
        return kind() != ValueKind.NULL_VAL && nameLength <= Protocol.MAX_TEXT_LENGTH;
    }

    /** @throws MalformedMessageException if this version does not know the kind of the current value */
    public void requireKnownKind() {
        if (rawKind() > ValueKind.BYTES.value()) {
            throw new MalformedMessageException("unknown value kind: kind=" + rawKind());
        }
    }

    short rawKind() {
        return (short) Byte.toUnsignedInt(buffer.getByte(block + EntriesDecoder.kindEncodingOffset()));
    }

    /** The value of a primitive type; see {@link TypedValueCodec}. */
    public long bits() {
        return buffer.getLong(block + EntriesDecoder.bitsEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
    }

    public int nameOffset() {
        return block + blockLength + Short.BYTES;
    }

    public int nameLength() {
        return nameLength;
    }

    public boolean hasName(byte[] name) {
        return FieldReader.hasContent(buffer, nameOffset(), nameLength, name);
    }

    public String name() {
        return text(nameOffset(), nameLength);
    }

    /** The offset of the value of a text or a byte array. */
    public int contentOffset() {
        return position - contentLength;
    }

    public int contentLength() {
        return contentLength;
    }

    /**
     * The current value as an object, which does not refer to the buffer.
     *
     * @throws MalformedMessageException if its kind is unknown
     */
    public Object value() {
        requireKnownKind();
        ValueKind kind = kind();
        return switch (kind) {
            case TEXT -> text(contentOffset(), contentLength);
            case BYTES -> FieldReader.copy(buffer, contentOffset(), contentLength);
            default -> TypedValueCodec.valueOf(kind, bits());
        };
    }

    private String text(int offset, int length) {
        byte[] array = buffer.byteArray();
        return array == null
                ? Utf8.decode(FieldReader.copy(buffer, offset, length))
                : Utf8.decode(array, buffer.wrapAdjustment() + offset, length);
    }
}
