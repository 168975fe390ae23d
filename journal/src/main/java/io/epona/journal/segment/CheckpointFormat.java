package io.epona.journal.segment;

import io.epona.buffer.NioBuffer;
import io.epona.journal.codec.CheckpointBlockHeaderEncoder;
import io.epona.journal.codec.CheckpointEndEncoder;
import io.epona.journal.codec.CheckpointHeaderDecoder;
import io.epona.journal.codec.CheckpointHeaderEncoder;
import io.epona.journal.codec.MessageHeaderDecoder;
import io.epona.journal.codec.MessageHeaderEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** The layout of a checkpoint file: a header, blocks aligned to 8 bytes, and a trailer that counts them. */
public final class CheckpointFormat {
    public static final String FILE = "checkpoint.epc";

    /** The checkpoint being written. Recovery deletes one that a crash left behind. */
    public static final String TEMPORARY_FILE = "checkpoint.tmp";

    public static final int HEADER_LENGTH =
            Long.BYTES + MessageHeaderEncoder.ENCODED_LENGTH + CheckpointHeaderEncoder.BLOCK_LENGTH;
    public static final int BLOCK_HEADER_LENGTH = CheckpointBlockHeaderEncoder.BLOCK_LENGTH;
    public static final int LENGTH_OFFSET = CheckpointBlockHeaderEncoder.lengthEncodingOffset();
    public static final int CRC_OFFSET = CheckpointBlockHeaderEncoder.crcEncodingOffset();
    public static final int BLOCK_COUNT_OFFSET = BLOCK_HEADER_LENGTH + CheckpointEndEncoder.blockCountEncodingOffset();
    public static final int CONTENT_LENGTH_OFFSET =
            BLOCK_HEADER_LENGTH + CheckpointEndEncoder.contentLengthEncodingOffset();

    private static final byte[] MAGIC = "EPONACKP".getBytes(StandardCharsets.US_ASCII);
    private static final int MESSAGE_OFFSET = Long.BYTES;
    private static final int HEADER_CRC_OFFSET =
            MESSAGE_OFFSET + MessageHeaderEncoder.ENCODED_LENGTH + CheckpointHeaderEncoder.crcEncodingOffset();
    private static final int AFTER_CRC_OFFSET = HEADER_CRC_OFFSET + Integer.BYTES;
    private static final int ALIGNMENT = 8;

    private CheckpointFormat() {}

    /** Length of a block in the file: its header, its content, and zeros up to the next multiple of 8. */
    public static int blockLength(int contentLength) {
        int length = contentLength == 0 ? CheckpointEndEncoder.BLOCK_LENGTH : contentLength;
        return BLOCK_HEADER_LENGTH + length + ALIGNMENT - 1 & -ALIGNMENT;
    }

    /** The header of a checkpoint file. */
    public record Header(long journalId, long startPosition, long endPosition, long createdMs) {
        public ByteBuffer encode() {
            byte[] bytes = new byte[HEADER_LENGTH];
            NioBuffer buffer = new NioBuffer();
            buffer.wrap(bytes);
            buffer.putBytes(0, MAGIC);
            new CheckpointHeaderEncoder()
                    .wrapAndApplyHeader(buffer, MESSAGE_OFFSET, new MessageHeaderEncoder())
                    .reserved(0)
                    .journalId(journalId)
                    .startPosition(startPosition)
                    .endPosition(endPosition)
                    .createdMs(createdMs);
            buffer.putInt(HEADER_CRC_OFFSET, checksum(bytes));
            return ByteBuffer.wrap(bytes);
        }

        /** @return null unless the bytes are an intact header of a known version */
        public static Header decode(byte[] bytes) {
            NioBuffer buffer = new NioBuffer();
            buffer.wrap(bytes);
            MessageHeaderDecoder message = new MessageHeaderDecoder().wrap(buffer, MESSAGE_OFFSET);
            boolean isKnown = new String(bytes, 0, MAGIC.length, StandardCharsets.ISO_8859_1)
                            .equals(new String(MAGIC, StandardCharsets.ISO_8859_1))
                    && buffer.getInt(HEADER_CRC_OFFSET) == checksum(bytes)
                    && message.templateId() == CheckpointHeaderDecoder.TEMPLATE_ID
                    && message.schemaId() == CheckpointHeaderDecoder.SCHEMA_ID
                    && message.version() == SegmentHeader.VERSION;
            if (!isKnown) {
                return null;
            }
            CheckpointHeaderDecoder decoder =
                    new CheckpointHeaderDecoder().wrapAndApplyHeader(buffer, MESSAGE_OFFSET, message);
            return new Header(decoder.journalId(), decoder.startPosition(), decoder.endPosition(), decoder.createdMs());
        }

        private static int checksum(byte[] bytes) {
            CRC32C crc = new CRC32C();
            crc.update(bytes, 0, HEADER_CRC_OFFSET);
            crc.update(bytes, AFTER_CRC_OFFSET, HEADER_LENGTH - AFTER_CRC_OFFSET);
            return (int) crc.getValue();
        }
    }

    /**
     * The checksum of a block. It covers the checkpoint's identity and the block's index, so that a block of another
     * checkpoint, or one out of order, is rejected. Not thread-safe.
     */
    public static final class BlockChecksum {
        private final CRC32C crc = new CRC32C();
        private final ByteBuffer salt = ByteBuffer.allocate(28).order(ByteOrder.LITTLE_ENDIAN);

        public BlockChecksum(long journalId, long startPosition) {
            salt.putLong(0, journalId).putLong(8, startPosition);
        }

        /** @param bytes whose position and limit are changed */
        public int compute(ByteBuffer bytes, int offset, long index) {
            int contentLength = bytes.getInt(offset + LENGTH_OFFSET);
            salt.putLong(16, index).putInt(24, contentLength);
            crc.reset();
            crc.update(salt.array(), 0, salt.capacity());
            bytes.limit(offset + blockLength(contentLength)).position(offset + BLOCK_HEADER_LENGTH);
            crc.update(bytes);
            bytes.clear();
            return (int) crc.getValue();
        }
    }
}
