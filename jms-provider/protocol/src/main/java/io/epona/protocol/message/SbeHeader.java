package io.epona.protocol.message;

import io.epona.protocol.wire.MessageHeaderDecoder;

/** The SBE header of a message or of encoded values, as one little-endian long. */
final class SbeHeader {
    private static final int BLOCK_LENGTH = Byte.SIZE * MessageHeaderDecoder.blockLengthEncodingOffset();
    private static final int TEMPLATE_ID = Byte.SIZE * MessageHeaderDecoder.templateIdEncodingOffset();
    private static final int SCHEMA_ID = Byte.SIZE * MessageHeaderDecoder.schemaIdEncodingOffset();
    private static final int VERSION = Byte.SIZE * MessageHeaderDecoder.versionEncodingOffset();

    private SbeHeader() {}

    /** A header of this version. */
    static long of(int blockLength, int templateId) {
        return (long) blockLength << BLOCK_LENGTH
                | (long) templateId << TEMPLATE_ID
                | (long) MessageHeaderDecoder.SCHEMA_ID << SCHEMA_ID
                | (long) MessageHeaderDecoder.SCHEMA_VERSION << VERSION;
    }

    static int blockLength(long header) {
        return field(header, BLOCK_LENGTH);
    }

    static int templateId(long header) {
        return field(header, TEMPLATE_ID);
    }

    static int version(long header) {
        return field(header, VERSION);
    }

    private static int field(long header, int shift) {
        return (int) (header >>> shift) & 0xFFFF;
    }

    /** Whether a header is that of a template. Every version is accepted, since a block may only grow. */
    static boolean isOf(long header, int templateId, int minBlockLength) {
        return templateId(header) == templateId
                && field(header, SCHEMA_ID) == MessageHeaderDecoder.SCHEMA_ID
                && blockLength(header) >= minBlockLength;
    }

    static MalformedMessageException unexpected(long header) {
        return new MalformedMessageException("message has an unexpected SBE header: schemaId="
                + field(header, SCHEMA_ID) + " templateId=" + templateId(header) + " blockLength="
                + blockLength(header));
    }
}
