package io.epona.broker;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.OpenConsumerEncoder;
import io.epona.protocol.wire.OpenSessionEncoder;
import io.epona.protocol.wire.SendEncoder;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;

/**
 * Rewrites the frames of a {@link WireClient} into those of an older protocol version: that version in the header, and a block
 * that ends where it ended then. The lengths are those of the released schemas, and do not follow the current one.
 */
final class FrameDowngrader extends FilterOutputStream {
    private static final int BLOCK_LENGTH_OFFSET = Integer.BYTES;
    private static final int TEMPLATE_OFFSET = BLOCK_LENGTH_OFFSET + 2;
    private static final int VERSION_OFFSET = BLOCK_LENGTH_OFFSET + 6;
    private static final int BLOCK_OFFSET = Integer.BYTES + Protocol.HEADER_LENGTH;
    private static final int MESSAGE_VERSION_OFFSET = Integer.BYTES + 6;

    private final int version;
    private final Map<Integer, Integer> blockLengths;

    FrameDowngrader(OutputStream out, int version) {
        super(out);
        this.version = version;
        blockLengths = Map.of(
                OpenSessionEncoder.TEMPLATE_ID, version < 10 ? 16 : 20,
                OpenConsumerEncoder.TEMPLATE_ID, version < 10 ? 26 : version < 11 ? 30 : 38,
                ConsumerCreditEncoder.TEMPLATE_ID, version < 15 ? 12 : 13,
                SendEncoder.TEMPLATE_ID, 13);
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        ByteBuffer frame = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        int template = frame.getShort(TEMPLATE_OFFSET);
        int blockLength = frame.getShort(BLOCK_LENGTH_OFFSET);
        int olderLength = blockLengths.getOrDefault(template, blockLength);
        int rest = BLOCK_OFFSET + blockLength;
        if (template == SendEncoder.TEMPLATE_ID) {
            frame.putShort(rest + MESSAGE_VERSION_OFFSET, (short) version);
        }
        ByteBuffer older = ByteBuffer.allocate(bytes.length - blockLength + olderLength)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(bytes, 0, BLOCK_OFFSET + olderLength)
                .put(bytes, rest, bytes.length - rest);
        older.putInt(0, older.capacity() - Integer.BYTES)
                .putShort(BLOCK_LENGTH_OFFSET, (short) olderLength)
                .putShort(VERSION_OFFSET, (short) version);
        out.write(older.array());
    }
}
