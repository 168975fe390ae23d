package io.epona.gateway.message;

import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads and writes the SBE header and the variable-length fields of the schema, in little-endian heap buffers. */
final class Fields {
    static final byte[] EMPTY = {};

    private Fields() {}

    static ByteBuffer allocate(long length) throws InvalidMessageException {
        if (length > Protocol.HIGHEST_MESSAGE_LIMIT) {
            throw new InvalidMessageException(
                    "message is too long: length=" + length + " limit=" + Protocol.HIGHEST_MESSAGE_LIMIT);
        }
        return ByteBuffer.allocate((int) length).order(ByteOrder.LITTLE_ENDIAN);
    }

    static void putHeader(ByteBuffer out, int blockLength, int templateId) {
        out.putShort((short) blockLength).putShort((short) templateId);
        out.putShort((short) MessageHeaderEncoder.SCHEMA_ID).putShort((short) MessageHeaderEncoder.SCHEMA_VERSION);
    }

    /** Reads an SBE header, and returns its block length. */
    static int getHeader(ByteBuffer in, int minBlockLength, int templateId) throws InvalidMessageException {
        require(in, Protocol.HEADER_LENGTH);
        int blockLength = in.getChar();
        int actualTemplateId = in.getChar();
        int schemaId = in.getChar();
        in.getChar();
        if (actualTemplateId != templateId
                || schemaId != MessageHeaderDecoder.SCHEMA_ID
                || blockLength < minBlockLength) {
            throw new InvalidMessageException("message has an unexpected SBE header: schemaId=" + schemaId
                    + " templateId=" + actualTemplateId + " blockLength=" + blockLength);
        }
        return blockLength;
    }

    /** The content of a {@code shortText} field; empty for null. */
    static byte[] shortText(String field, String text) throws InvalidMessageException {
        return text == null ? EMPTY : requireShort(field, Utf8.encode(text));
    }

    static byte[] requireShort(String field, byte[] content) throws InvalidMessageException {
        if (content.length > Protocol.MAX_TEXT_LENGTH) {
            throw new InvalidMessageException("field is too long: field=" + field + " length=" + content.length
                    + " limit=" + Protocol.MAX_TEXT_LENGTH);
        }
        return content;
    }

    static ByteBuffer getShortData(ByteBuffer in) throws InvalidMessageException {
        require(in, Short.BYTES);
        return take(in, in.getChar());
    }

    static ByteBuffer getData(ByteBuffer in) throws InvalidMessageException {
        require(in, Integer.BYTES);
        return take(in, Integer.toUnsignedLong(in.getInt()));
    }

    /** A view of the next bytes, which are skipped. */
    static ByteBuffer take(ByteBuffer in, long length) throws InvalidMessageException {
        require(in, length);
        ByteBuffer field = in.slice(in.position(), (int) length).order(ByteOrder.LITTLE_ENDIAN);
        in.position(in.position() + (int) length);
        return field;
    }

    static String text(ByteBuffer field) {
        return Utf8.decode(field.array(), field.arrayOffset() + field.position(), field.remaining());
    }

    static byte[] copy(ByteBuffer field) {
        byte[] bytes = new byte[field.remaining()];
        field.get(field.position(), bytes);
        return bytes;
    }

    private static void require(ByteBuffer in, long length) throws InvalidMessageException {
        if (length > in.remaining()) {
            throw new InvalidMessageException(
                    "message field is longer than the message: length=" + length + " remaining=" + in.remaining());
        }
    }
}
