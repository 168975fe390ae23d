package io.epona.journal.segment;

import io.epona.journal.codec.BatchEncoder;
import io.epona.journal.codec.RecordHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The layout of a record. Fields are accessed at the generated codecs' offsets rather than through the codecs, to avoid
 * wrapping a flyweight for every record.
 */
public final class JournalRecordFormat {
    public static final int HEADER_LENGTH = RecordHeaderEncoder.BLOCK_LENGTH;

    /** The type of a batch record, whose synced position lets recovery distinguish damage from a torn tail. */
    public static final short TYPE_BATCH = -1;

    public static final int BATCH_LENGTH = HEADER_LENGTH + BatchEncoder.BLOCK_LENGTH;
    public static final int MAX_TYPE = Short.MAX_VALUE;
    public static final int MAX_VERSION = 0xFFFF;

    /** The maximum body size, regardless of the segment size. */
    public static final int MAX_BODY_LENGTH = 130 * 1024 * 1024;

    /**
     * A record with a longer body is <em>oversized</em>, and needs a segment of
     * {@link SegmentHeader#OVERSIZED_VERSION}.
     */
    public static final int MAX_REGULAR_BODY_LENGTH = 32 * 1024 * 1024;

    public static final int CRC_OFFSET = RecordHeaderEncoder.crcEncodingOffset();
    public static final int LENGTH_OFFSET = RecordHeaderEncoder.lengthEncodingOffset();
    static final int TYPE_OFFSET = RecordHeaderEncoder.recordTypeEncodingOffset();
    static final int FLAGS_OFFSET = RecordHeaderEncoder.flagsEncodingOffset();
    public static final int SYNCED_POSITION_OFFSET = HEADER_LENGTH + BatchEncoder.syncedPositionEncodingOffset();

    private static final int ALIGNMENT = 8;
    private static final int VERSION_OFFSET = RecordHeaderEncoder.bodyVersionEncodingOffset();
    private static final int RESERVED_OFFSET = RecordHeaderEncoder.reservedEncodingOffset();
    private static final int TIMESTAMP_OFFSET = RecordHeaderEncoder.timestampMsEncodingOffset();
    private static final short ENDS_GROUP = 1;
    private static final short OVERSIZED = 2;

    private JournalRecordFormat() {}

    /** Length of a record in the log: header, body and zeros up to the next multiple of 8. */
    public static int recordLength(int bodyLength) {
        return HEADER_LENGTH + bodyLength + ALIGNMENT - 1 & -ALIGNMENT;
    }

    /** Writes a header without its checksum and the end of its group, and zeros into the padding. */
    public static void start(MutableDirectBuffer buffer, int offset, int type, int version, int bodyLength) {
        // Zero the last word first: part of it is padding, and the body overwrites the rest.
        buffer.putLong(offset + recordLength(bodyLength) - ALIGNMENT, 0);
        buffer.putInt(offset + LENGTH_OFFSET, bodyLength);
        buffer.putShort(offset + TYPE_OFFSET, (short) type);
        buffer.putShort(offset + VERSION_OFFSET, (short) version);
        buffer.putShort(offset + FLAGS_OFFSET, bodyLength > MAX_REGULAR_BODY_LENGTH ? OVERSIZED : 0);
        buffer.putShort(offset + RESERVED_OFFSET, (short) 0);
    }

    public static void putTimestampMs(MutableDirectBuffer buffer, int offset, long timestampMs) {
        buffer.putLong(offset + TIMESTAMP_OFFSET, timestampMs);
    }

    public static void putEndsGroup(MutableDirectBuffer buffer, int offset) {
        buffer.putShort(offset + FLAGS_OFFSET, (short) (buffer.getShort(offset + FLAGS_OFFSET) | ENDS_GROUP));
    }

    public static int bodyLength(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset + LENGTH_OFFSET);
    }

    /**
     * Whether a header's length is possible. An oversized record says so in its flags too, so that damaged or stale
     * bytes do not make a reader allocate that much.
     */
    public static boolean hasValidLength(DirectBuffer buffer, int offset) {
        int length = bodyLength(buffer, offset);
        return length >= 0 && length <= (isOversized(buffer, offset) ? MAX_BODY_LENGTH : MAX_REGULAR_BODY_LENGTH);
    }

    public static boolean isOversized(DirectBuffer buffer, int offset) {
        return (buffer.getShort(offset + FLAGS_OFFSET) & ~ENDS_GROUP) == OVERSIZED;
    }

    public static short type(DirectBuffer buffer, int offset) {
        return buffer.getShort(offset + TYPE_OFFSET);
    }

    /** The size of a batch record, which readers skip; 0 for any other header. */
    public static int internalLength(DirectBuffer buffer, int offset) {
        boolean isInternal =
                type(buffer, offset) == TYPE_BATCH && bodyLength(buffer, offset) == BatchEncoder.BLOCK_LENGTH;
        return isInternal ? BATCH_LENGTH : 0;
    }

    public static int version(DirectBuffer buffer, int offset) {
        return buffer.getShort(offset + VERSION_OFFSET) & 0xFFFF;
    }

    public static long timestampMs(DirectBuffer buffer, int offset) {
        return buffer.getLong(offset + TIMESTAMP_OFFSET);
    }

    /**
     * Whether the type, flags and reserved field of a header have legal values. Only the checksum can verify the rest.
     */
    public static boolean isPlausible(DirectBuffer buffer, int offset) {
        short type = type(buffer, offset);
        int flags = buffer.getShort(offset + FLAGS_OFFSET);
        return (type > 0 || type == TYPE_BATCH)
                && (flags & ~(ENDS_GROUP | OVERSIZED)) == 0
                && buffer.getShort(offset + RESERVED_OFFSET) == 0;
    }

    public static boolean endsGroup(DirectBuffer buffer, int offset) {
        return (buffer.getShort(offset + FLAGS_OFFSET) & ENDS_GROUP) != 0;
    }
}
