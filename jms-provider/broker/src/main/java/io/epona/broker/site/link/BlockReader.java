package io.epona.broker.site.link;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decodes what a {@link BlockWriter} has encoded. The fields that an older build has not sent read as zero or empty.
 */
final class BlockReader {
    private final ByteBuffer buffer;

    @FunctionalInterface
    interface Decoder<T> {
        T decode(BlockReader block) throws ProtocolException;
    }

    BlockReader(ByteBuffer buffer) {
        this.buffer = buffer.order(ByteOrder.LITTLE_ENDIAN);
    }

    long number() throws ProtocolException {
        return buffer.hasRemaining() ? take(Long.BYTES).getLong() : 0;
    }

    boolean flag() throws ProtocolException {
        return number() != 0;
    }

    <E extends Enum<E>> E constant(Class<E> type) throws ProtocolException {
        long ordinal = number();
        E[] constants = type.getEnumConstants();
        if (ordinal < 0 || ordinal >= constants.length) {
            throw new ProtocolException(
                    "frame has an unknown value: type=" + type.getSimpleName() + " value=" + ordinal);
        }
        return constants[(int) ordinal];
    }

    /** Like {@link #bytes}, without a copy. */
    ByteBuffer slice() throws ProtocolException {
        return take(number());
    }

    byte[] bytes() throws ProtocolException {
        ByteBuffer field = slice();
        byte[] bytes = new byte[field.remaining()];
        field.get(bytes);
        return bytes;
    }

    String text() throws ProtocolException {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    BlockReader block() throws ProtocolException {
        return new BlockReader(take(number()));
    }

    <T> Optional<T> optional(Decoder<T> decoder) throws ProtocolException {
        BlockReader block = block();
        return block.buffer.hasRemaining() ? Optional.of(decoder.decode(block)) : Optional.empty();
    }

    <T> List<T> list(Decoder<T> decoder) throws ProtocolException {
        BlockReader list = block();
        List<T> values = new ArrayList<>();
        while (list.buffer.hasRemaining()) {
            values.add(decoder.decode(list.block()));
        }
        return values;
    }

    private ByteBuffer take(long length) throws ProtocolException {
        if (length < 0 || length > buffer.remaining()) {
            throw new ProtocolException(
                    "field exceeds its frame: length=" + length + " remaining=" + buffer.remaining());
        }
        ByteBuffer field = buffer.slice(buffer.position(), (int) length).order(ByteOrder.LITTLE_ENDIAN);
        buffer.position(buffer.position() + (int) length);
        return field;
    }
}
