package io.epona.gateway.message;

import io.epona.protocol.compression.CompressedBody;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageFlagsDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Decodes a stored message. No length in it is trusted, because the core stores what a client has sent. */
final class GatewayMessageDecoder {
    private GatewayMessageDecoder() {}

    static GatewayMessage decode(byte[] encoded) throws InvalidMessageException {
        ByteBuffer in = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer block =
                Fields.take(in, Fields.getHeader(in, MessageDecoder.BLOCK_LENGTH, MessageDecoder.TEMPLATE_ID));
        short flags = block.getShort();
        GatewayMessage message = new GatewayMessage()
                .persistent(MessageFlagsDecoder.persistent(flags))
                .delayed(MessageFlagsDecoder.delayed(flags))
                .priority(getAtMost(block, "priority", GatewayMessage.MAX_PRIORITY));
        BodyKind bodyKind = BodyKind.get(getAtMost(block, "bodyKind", BodyKind.OBJECT.value()));
        DestinationKind destinationKind = getKind(block, "destinationKind");
        DestinationKind replyToKind = getKind(block, "replyToKind");
        long timestampMs = block.getLong();
        message.timestampMs(MessageFlagsDecoder.hasTimestamp(flags) ? timestampMs : 0)
                .expirationMs(block.getLong())
                .deliveryTimeMs(block.getLong())
                .destination(new Address(destinationKind, Fields.text(Fields.getShortData(in))))
                .messageId(getTextIf(MessageFlagsDecoder.hasMessageId(flags), in));
        if (MessageFlagsDecoder.hasCorrelationId(flags) && MessageFlagsDecoder.correlationIdIsBytes(flags)) {
            message.correlationIdBytes(Fields.copy(Fields.getShortData(in)));
        } else {
            message.correlationId(getTextIf(MessageFlagsDecoder.hasCorrelationId(flags), in));
        }
        message.type(getTextIf(MessageFlagsDecoder.hasType(flags), in));
        String replyTo = getTextIf(replyToKind != DestinationKind.NONE, in);
        message.replyTo(replyTo == null ? null : new Address(replyToKind, replyTo));
        ByteBuffer properties = Fields.getData(in);
        message.properties(Values.decodeMap(properties)).envelope(properties.hasRemaining() ? properties : null);
        ByteBuffer body = MessageFlagsDecoder.compressed(flags) ? decompress(Fields.getData(in)) : Fields.getData(in);
        return message.body(bodyKind, MessageFlagsDecoder.hasBody(flags) ? body : null);
    }

    private static DestinationKind getKind(ByteBuffer block, String field) throws InvalidMessageException {
        return DestinationKind.get(getAtMost(block, field, DestinationKind.TOPIC.value()));
    }

    private static short getAtMost(ByteBuffer block, String field, int maximum) throws InvalidMessageException {
        int value = Byte.toUnsignedInt(block.get());
        if (value > maximum) {
            throw new InvalidMessageException(
                    "message field is out of range: field=" + field + " value=" + value + " maximum=" + maximum);
        }
        return (short) value;
    }

    private static String getTextIf(boolean isPresent, ByteBuffer in) throws InvalidMessageException {
        ByteBuffer field = Fields.getShortData(in);
        return isPresent ? Fields.text(field) : null;
    }

    private static ByteBuffer decompress(ByteBuffer compressed) throws InvalidMessageException {
        byte[] body = CompressedBody.decompress(compressed.array(), compressed.arrayOffset(), compressed.remaining());
        if (body == null) {
            throw new InvalidMessageException("compressed body is malformed: length=" + compressed.remaining());
        }
        return ByteBuffer.wrap(body);
    }
}
