package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BrowseEncoder;
import io.epona.protocol.wire.CommitEncoder;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.HelloEncoder;
import io.epona.protocol.wire.LookEncoder;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.OpenConsumerEncoder;
import io.epona.protocol.wire.OpenSessionEncoder;
import io.epona.protocol.wire.RecoverEncoder;
import io.epona.protocol.wire.SendEncoder;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rewrites the frames of a {@link WireClient} into those of an older protocol version: that version in the header, and
 * a block that ends where it ended then. The lengths are those of the released schemas, and do not follow the current
 * one.
 */
final class FrameDowngrader extends FilterOutputStream {
    private static final int BLOCK_LENGTH_OFFSET = Integer.BYTES;
    private static final int TEMPLATE_OFFSET = BLOCK_LENGTH_OFFSET + 2;
    private static final int VERSION_OFFSET = BLOCK_LENGTH_OFFSET + 6;
    private static final int BLOCK_OFFSET = Integer.BYTES + Protocol.HEADER_LENGTH;
    private static final int CHECKSUM_OFFSET = BLOCK_OFFSET + 13;

    /** For each template, the block length by the version that introduced it. */
    private static final Map<Integer, Map<Integer, Integer>> BLOCK_LENGTHS = Map.of(
            HelloEncoder.TEMPLATE_ID, Map.of(7, 27, 17, 45),
            OpenSessionEncoder.TEMPLATE_ID, Map.of(7, 16, 10, 20, 16, 28),
            OpenConsumerEncoder.TEMPLATE_ID, Map.of(7, 26, 10, 30, 11, 38, 25, 39),
            ConsumerCreditEncoder.TEMPLATE_ID, Map.of(7, 12, 15, 13, 23, 15),
            SendEncoder.TEMPLATE_ID, Map.of(7, 13, 13, 17),
            BrowseEncoder.TEMPLATE_ID, Map.of(7, 31),
            RecoverEncoder.TEMPLATE_ID, Map.of(7, 8, 25, 9),
            CommitEncoder.TEMPLATE_ID, Map.of(7, 16),
            LookEncoder.TEMPLATE_ID, Map.of(8, 9),
            MessageEncoder.TEMPLATE_ID, Map.of(7, 30));

    private final int version;

    FrameDowngrader(OutputStream out, int version) {
        super(out);
        this.version = version;
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        out.write(downgrade(bytes));
    }

    /** @param bytes a frame, or the message in one, with its length prefix */
    private byte[] downgrade(byte[] bytes) {
        ByteBuffer frame = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        int template = frame.getShort(TEMPLATE_OFFSET);
        int olderLength = blockLength(template);
        byte[] rest = Arrays.copyOfRange(bytes, BLOCK_OFFSET + frame.getShort(BLOCK_LENGTH_OFFSET), bytes.length);
        if (template == SendEncoder.TEMPLATE_ID) {
            rest = downgrade(rest);
            frame.putInt(CHECKSUM_OFFSET, MessageChecksum.of(rest, Integer.BYTES, rest.length - Integer.BYTES));
        }
        ByteBuffer older = ByteBuffer.allocate(BLOCK_OFFSET + olderLength + rest.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(bytes, 0, BLOCK_OFFSET + olderLength)
                .put(rest);
        // The build with protocol 7 has schema version 5. The two are equal from protocol 8 on.
        return older.putInt(0, older.capacity() - Integer.BYTES)
                .putShort(BLOCK_LENGTH_OFFSET, (short) olderLength)
                .putShort(VERSION_OFFSET, (short) (version == 7 ? 5 : version))
                .array();
    }

    private int blockLength(int template) {
        Map.Entry<Integer, Integer> length =
                new TreeMap<>(BLOCK_LENGTHS.getOrDefault(template, Map.of())).floorEntry(version);
        assertNotNull(length, "no block length is recorded: template=" + template + " version=" + version);
        return length.getValue();
    }
}
