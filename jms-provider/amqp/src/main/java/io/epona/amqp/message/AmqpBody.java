package io.epona.amqp.message;

import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.wire.BodyKind;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The body of an AMQP message as JMS sees it.
 *
 * @param content null if there is none
 * @param shared the parts of the payload that make up the content, which the envelope leaves out; none if the content
 *     is a translation
 */
record AmqpBody(BodyKind kind, ByteBuffer content, List<ByteBuffer> shared) {
    /** A translated body is stored twice. Both forms of one this long still fit the default message limit. */
    static final int MAX_TRANSLATED_LENGTH = 7 * 1024 * 1024;

    /** With more data sections, the envelope of a large message would exceed the limit for headers. */
    static final int MAX_DATA_SECTIONS = 32 * 1024;

    /**
     * @param sections the encoded body sections, none or more
     * @param declared the kind that a JMS sender has annotated, or null. It is ignored if the body does not match it
     */
    static AmqpBody of(ByteBuffer sections, BodyKind declared, String contentType) throws InvalidMessageException {
        if (!sections.hasRemaining()) {
            BodyKind kind = declared != null ? declared : kindOfData(null, contentType);
            boolean isUnknownType = declared == null && contentType != null && !contentType.equals(ContentTypes.BYTES);
            return new AmqpBody(kind == BodyKind.BYTES && isUnknownType ? BodyKind.EMPTY : kind, null, List.of());
        }
        AmqpReader in = new AmqpReader(sections);
        Section section = Section.read(in);
        boolean isTranslatable = sections.remaining() <= MAX_TRANSLATED_LENGTH;
        AmqpBody body;
        if (section == Section.DATA) {
            body = ofData(in, kindOfData(declared, contentType), contentType);
        } else if (section == Section.VALUE) {
            body = ofValue(in, declared, isTranslatable);
        } else {
            body = isTranslatable ? ofLists(in) : null;
        }
        // A body that JMS cannot represent becomes a bytes message with the encoded sections.
        return body != null ? body : sharing(BodyKind.BYTES, sections);
    }

    private static BodyKind kindOfData(BodyKind declared, String contentType) {
        if (declared == BodyKind.BYTES || declared == BodyKind.TEXT) {
            return declared;
        } else if (ContentTypes.SERIALIZED_OBJECT.equals(contentType)) {
            return BodyKind.OBJECT;
        }
        return ContentTypes.charsetOf(contentType) == null ? BodyKind.BYTES : BodyKind.TEXT;
    }

    private static AmqpBody ofData(AmqpReader in, BodyKind kind, String contentType) {
        List<ByteBuffer> parts = new ArrayList<>(1);
        parts.add(in.content());
        while (in.hasRemaining()) {
            if (parts.size() == MAX_DATA_SECTIONS) {
                return null;
            }
            in.descriptor();
            parts.add(in.content());
        }
        ByteBuffer content = parts.size() == 1 ? parts.getFirst() : concatenate(parts);
        Charset charset = kind == BodyKind.TEXT ? ContentTypes.charsetOf(contentType) : null;
        if (charset == null || charset.equals(StandardCharsets.UTF_8) || charset.equals(StandardCharsets.US_ASCII)) {
            return new AmqpBody(kind, content, parts);
        } else if (content.remaining() > MAX_TRANSLATED_LENGTH / 2) {
            // In UTF-8, the text can be three times as long.
            return new AmqpBody(BodyKind.BYTES, content, parts);
        }
        return translated(kind, charset.decode(content.duplicate()).toString().getBytes(StandardCharsets.UTF_8));
    }

    private static ByteBuffer concatenate(List<ByteBuffer> parts) {
        ByteBuffer all = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> all.put(part.duplicate()));
        return all.flip();
    }

    private static AmqpBody ofValue(AmqpReader in, BodyKind declared, boolean isTranslatable) {
        int code = in.peek();
        if (code == FormatCode.NULL) {
            return new AmqpBody(declared == null ? BodyKind.TEXT : declared, null, List.of());
        } else if (FormatCode.isText(code)) {
            return sharing(BodyKind.TEXT, in.content());
        } else if (FormatCode.isBinary(code)) {
            return sharing(BodyKind.BYTES, in.content());
        } else if (FormatCode.isMap(code) && isTranslatable) {
            List<TypedValue> values = JmsValues.toMap(in.encoded());
            return values == null ? null : translated(BodyKind.MAP, TypedValue.encodeAll(values));
        }
        return FormatCode.isList(code) && isTranslatable ? ofLists(in) : null;
    }

    /** Joins the list at the reader's position and those of the sections after it. */
    private static AmqpBody ofLists(AmqpReader in) {
        List<TypedValue> values = new ArrayList<>();
        while (JmsValues.addElements(in.encoded(), values)) {
            if (!in.hasRemaining()) {
                return translated(BodyKind.STREAM, TypedValue.encodeAll(values));
            }
            in.descriptor();
        }
        return null;
    }

    private static AmqpBody sharing(BodyKind kind, ByteBuffer part) {
        return new AmqpBody(kind, part, List.of(part));
    }

    private static AmqpBody translated(BodyKind kind, byte[] content) {
        return new AmqpBody(kind, ByteBuffer.wrap(content), List.of());
    }
}
