package io.epona.jms.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesDecoder;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Reads an encoded group of values: the properties of a message, the body of a map or stream message. */
final class TypedValueGroupReader {
    private final MessageFieldReader fields;
    private final NioBuffer buffer = new NioBuffer();
    private final ValuesDecoder codec = new ValuesDecoder();

    TypedValueGroupReader(ByteArraySlice encoded) {
        fields = new MessageFieldReader(encoded);
        buffer.wrap(encoded.array(), encoded.offset(), encoded.length());
    }

    Map<String, Object> named() throws JMSException {
        Map<String, Object> values = new LinkedHashMap<>();
        forEach(values::put);
        return values;
    }

    List<Object> unnamed() throws JMSException {
        List<Object> values = new ArrayList<>();
        forEach((name, value) -> values.add(value));
        return values;
    }

    /** The number of bytes that have been read. */
    int position() {
        return codec.limit();
    }

    private void forEach(BiConsumer<String, Object> target) throws JMSException {
        try {
            ValuesDecoder.EntriesDecoder entries = entries();
            while (entries.hasNext()) {
                entries.next();
                fields.position(codec.limit());
                String name = fields.shortData().text();
                Object value = value(entries, fields.data());
                codec.limit(fields.position());
                target.accept(name, value);
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw MessageExceptionFactory.malformed(
                    "values of a message are malformed: length=" + buffer.capacity(), e);
        }
    }

    private ValuesDecoder.EntriesDecoder entries() throws JMSException {
        int rootLength = SbeHeaderValidator.require(fields, ValuesDecoder.TEMPLATE_ID, ValuesDecoder.BLOCK_LENGTH);
        int version = fields.uint16At(MessageHeaderDecoder.versionEncodingOffset());
        codec.wrap(buffer, MessageHeaderDecoder.ENCODED_LENGTH, rootLength, version);
        ValuesDecoder.EntriesDecoder entries = codec.entries();
        int blockLength = entries.actingBlockLength();
        if (blockLength < ValuesDecoder.EntriesDecoder.sbeBlockLength()) {
            throw MessageExceptionFactory.malformed("block of a value is too short: length=" + blockLength);
        }
        return entries;
    }

    private static Object value(ValuesDecoder.EntriesDecoder entry, ByteArraySlice content) throws JMSException {
        ValueKind kind = entry.kind();
        return switch (kind) {
            case TEXT -> content.text();
            case BYTES -> content.copy();
            case NULL_VAL -> throw MessageExceptionFactory.malformed("unknown value kind: kind=" + entry.kindRaw());
            default -> TypedValueCodec.valueOf(kind, entry.bits());
        };
    }
}
