package io.epona.broker.site.link;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Encodes the fields of a frame, or of a block within it. Fields are only ever added at the end of a block. */
final class BlockWriter {
    /** The encoded fields. They are not copied into one buffer, because one may be as large as the largest record. */
    private final List<ByteBuffer> parts = new ArrayList<>();

    private int length;

    BlockWriter number(long value) {
        return add(ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(value)
                .flip());
    }

    BlockWriter flag(boolean value) {
        return number(value ? 1 : 0);
    }

    BlockWriter constant(Enum<?> value) {
        return number(value.ordinal());
    }

    BlockWriter bytes(byte[] value) {
        return bytes(ByteBuffer.wrap(value));
    }

    /** @param value on the heap; it is not copied */
    BlockWriter bytes(ByteBuffer value) {
        return number(value.remaining()).add(value);
    }

    BlockWriter text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    BlockWriter block(BlockWriter block) {
        number(block.length);
        block.parts.forEach(this::add);
        return this;
    }

    /** Appends an optional block, and encodes an absent one as empty. */
    BlockWriter optional(Optional<BlockWriter> block) {
        return block(block.orElseGet(BlockWriter::new));
    }

    <T> BlockWriter list(List<T> values, Function<T, BlockWriter> encoder) {
        BlockWriter list = new BlockWriter();
        values.forEach(value -> list.block(encoder.apply(value)));
        return block(list);
    }

    private BlockWriter add(ByteBuffer part) {
        parts.add(part);
        length += part.remaining();
        return this;
    }

    List<ByteBuffer> parts() {
        return parts.stream().map(ByteBuffer::slice).toList();
    }

    int length() {
        return length;
    }
}
