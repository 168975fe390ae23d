package io.epona.journal.segment;

import io.epona.buffer.NioBuffer;
import io.epona.journal.codec.MessageHeaderDecoder;
import io.epona.journal.codec.MessageHeaderEncoder;
import io.epona.journal.codec.SegmentHeaderDecoder;
import io.epona.journal.codec.SegmentHeaderEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The header of a segment. It is synced before the file gets its name, so no crash leaves a named segment without one.
 * A file is named before its segment starts, with a header that marks it as not started and is later overwritten in
 * place. That write is atomic because the header lies within one sector.
 *
 * @param journalId the same in all segments of a journal
 * @param basePosition the position of the file's first byte
 * @param previousEnd the end of the previous segment's records; the base position if there is none; {@link #NOT_BEGUN}
 *     until the segment starts
 * @param syncedPosition everything before it was synced when the segment started; {@link #NOT_BEGUN} until then
 * @param createdMs when the header was written, in Unix milliseconds
 * @param segmentLength the size of the file
 * @param formerBase for a recycled file, the base of its previous segment, whose bytes may follow the records;
 *     otherwise {@link #NO_FORMER}
 * @param mayHaveOversized whether the segment may have
 *     {@linkplain JournalRecordFormat#MAX_REGULAR_BODY_LENGTH oversized} records
 */
public record SegmentHeader(
        long journalId,
        long basePosition,
        long previousEnd,
        long syncedPosition,
        long createdMs,
        int segmentLength,
        long formerBase,
        boolean mayHaveOversized) {
    /** The version of the format, except for segments with oversized records. */
    public static final int VERSION = 3;

    /** A reader of version 3 would take an oversized record for a torn tail. It rejects a segment with this version. */
    public static final int OVERSIZED_VERSION = 4;

    public static final int LENGTH = 72;

    /** The maximum header size of any format version, including future ones. */
    public static final int MAX_LENGTH = 4096;

    /** The file is not recycled, so its unwritten part is zeros. */
    public static final long NO_FORMER = -1;

    /** The file is prepared as the next segment and is not part of the log yet. */
    static final long NOT_BEGUN = -1;

    private static final long MAGIC = magic("EPONAJNL");
    private static final int MESSAGE_OFFSET = Long.BYTES;
    private static final int BLOCK_OFFSET = MESSAGE_OFFSET + MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int CRC_OFFSET = BLOCK_OFFSET + SegmentHeaderEncoder.crcEncodingOffset();
    private static final int AFTER_CRC_OFFSET = CRC_OFFSET + Integer.BYTES;
    private static final String SUFFIX = ".epj";
    private static final Pattern FILE_NAME = Pattern.compile("[0-9a-f]{16}\\" + SUFFIX);

    private static long magic(String text) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
        return buffer.getLong(0);
    }

    public static String fileName(long basePosition) {
        return HexFormat.of().toHexDigits(basePosition) + SUFFIX;
    }

    public static boolean isFileName(String name) {
        return FILE_NAME.matcher(name).matches();
    }

    public static long basePosition(String fileName) {
        return Long.parseUnsignedLong(fileName.substring(0, fileName.length() - SUFFIX.length()), 16);
    }

    public String fileName() {
        return fileName(basePosition);
    }

    public long firstRecordPosition() {
        return basePosition + LENGTH;
    }

    public long nextBasePosition() {
        return basePosition + segmentLength;
    }

    /** Creates the header of a journal's first segment, in a new file. */
    public static SegmentHeader create(long journalId, long basePosition, long createdMs, int segmentLength) {
        return new SegmentHeader(
                journalId, basePosition, basePosition, basePosition, createdMs, segmentLength, NO_FORMER, false);
    }

    /** Creates the provisional header for the file that will be the next segment. */
    public SegmentHeader next(long newCreatedMs, int newSegmentLength) {
        return new SegmentHeader(
                journalId, nextBasePosition(), NOT_BEGUN, NOT_BEGUN, newCreatedMs, newSegmentLength, NO_FORMER, false);
    }

    /** Returns a copy with the base position of the file's previous use. */
    public SegmentHeader withFormerBase(long newFormerBase) {
        return new SegmentHeader(
                journalId,
                basePosition,
                previousEnd,
                syncedPosition,
                createdMs,
                segmentLength,
                newFormerBase,
                mayHaveOversized);
    }

    /** Returns a copy that belongs to another journal. */
    public SegmentHeader withJournalId(long newJournalId) {
        return new SegmentHeader(
                newJournalId,
                basePosition,
                previousEnd,
                syncedPosition,
                createdMs,
                segmentLength,
                formerBase,
                mayHaveOversized);
    }

    /** Whether the file has become a segment. */
    public boolean hasBegun() {
        return previousEnd != NOT_BEGUN;
    }

    /** Whether bytes of an earlier segment may follow the records. */
    public boolean isRecycled() {
        return formerBase != NO_FORMER;
    }

    public ByteBuffer encode() {
        byte[] bytes = new byte[LENGTH];
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        buffer.putLong(0, MAGIC);
        new SegmentHeaderEncoder()
                .wrapAndApplyHeader(buffer, MESSAGE_OFFSET, new MessageHeaderEncoder())
                .segmentLength(segmentLength)
                .journalId(journalId)
                .basePosition(basePosition)
                .previousEnd(previousEnd)
                .syncedPosition(syncedPosition)
                .createdMs(createdMs)
                .formerBase(formerBase);
        new MessageHeaderEncoder().wrap(buffer, MESSAGE_OFFSET).version(mayHaveOversized ? OVERSIZED_VERSION : VERSION);
        buffer.putInt(CRC_OFFSET, checksum(bytes, LENGTH));
        return ByteBuffer.wrap(bytes);
    }

    /**
     * Whether the bytes start with an intact header of any format version.
     *
     * @param bytes {@link #MAX_LENGTH} bytes, padded with zeros after the end of the file
     */
    public static boolean isIntact(byte[] bytes) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        MessageHeaderDecoder message = new MessageHeaderDecoder().wrap(buffer, MESSAGE_OFFSET);
        int length = BLOCK_OFFSET + message.blockLength();
        return buffer.getLong(0) == MAGIC
                && message.templateId() == SegmentHeaderDecoder.TEMPLATE_ID
                && message.schemaId() == SegmentHeaderDecoder.SCHEMA_ID
                && length >= LENGTH
                && length <= bytes.length
                && buffer.getInt(CRC_OFFSET) == checksum(bytes, length);
    }

    /** The version of the format that an intact header was written in. */
    public static int formatVersion(byte[] bytes) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        return new MessageHeaderDecoder().wrap(buffer, MESSAGE_OFFSET).version();
    }

    /** Whether this build reads the segment of an intact header. */
    public static boolean isKnownVersion(byte[] bytes) {
        return formatVersion(bytes) == VERSION || formatVersion(bytes) == OVERSIZED_VERSION;
    }

    /**
     * Decodes a header in the layout of this version. It verifies nothing, so a repair can use the fields of a damaged
     * one.
     */
    public static SegmentHeader decode(byte[] bytes) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        SegmentHeaderDecoder decoder =
                new SegmentHeaderDecoder().wrap(buffer, BLOCK_OFFSET, SegmentHeaderDecoder.BLOCK_LENGTH, VERSION);
        return new SegmentHeader(
                decoder.journalId(),
                decoder.basePosition(),
                decoder.previousEnd(),
                decoder.syncedPosition(),
                decoder.createdMs(),
                decoder.segmentLength(),
                decoder.formerBase(),
                formatVersion(bytes) == OVERSIZED_VERSION);
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, CRC_OFFSET);
        crc.update(bytes, AFTER_CRC_OFFSET, length - AFTER_CRC_OFFSET);
        return (int) crc.getValue();
    }
}
