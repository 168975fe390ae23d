package io.epona.gateway.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.compression.CompressedBody;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MalformedMessageException;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Decodes a stored message, which may be malformed: the core stores what a client has sent. */
final class GatewayMessageDecoder {
    private GatewayMessageDecoder() {}

    /** @param propertyPrefix selects the properties of a message that has an envelope */
    static GatewayMessage decode(byte[] encoded, String propertyPrefix) throws InvalidMessageException {
        NioBuffer view = new NioBuffer();
        view.wrap(encoded);
        EncodedMessage in = new EncodedMessage();
        try {
            in.wrapValid(view, 0, encoded.length);
        } catch (MalformedMessageException e) {
            throw new InvalidMessageException(e.getMessage());
        }
        GatewayMessage message = new GatewayMessage()
                .persistent(in.isPersistent())
                .delayed(in.isDelayed())
                .priority(in.priority())
                .timestampMs(in.timestampMs())
                .expirationMs(in.expirationMs())
                .deliveryTimeMs(in.deliveryTimeMs())
                .destination(address(in, in.destinationKind(), MessagePart.DESTINATION))
                .replyTo(address(in, in.replyToKind(), MessagePart.REPLY_TO))
                .messageId(text(in, MessagePart.MESSAGE_ID))
                .type(text(in, MessagePart.TYPE));
        if (in.has(MessagePart.CORRELATION_ID) && in.isCorrelationIdBytes()) {
            message.correlationIdBytes(in.bytes(MessagePart.CORRELATION_ID));
        } else {
            message.correlationId(text(in, MessagePart.CORRELATION_ID));
        }
        ByteBuffer properties = slice(in, MessagePart.PROPERTIES);
        if (!propertyPrefix.isEmpty() && hasEnvelope(properties.duplicate())) {
            message.properties(Values.decodeMap(properties, propertyPrefix));
        } else {
            message.properties(Values.decodeMap(properties));
        }
        message.envelope(properties.hasRemaining() ? properties : null);
        ByteBuffer body = in.isCompressed() ? decompress(slice(in, MessagePart.BODY)) : slice(in, MessagePart.BODY);
        return message.body(BodyKind.get((short) in.bodyKind()), in.has(MessagePart.BODY) ? body : null);
    }

    private static boolean hasEnvelope(ByteBuffer properties) throws InvalidMessageException {
        Values.check(properties);
        return properties.hasRemaining();
    }

    private static Address address(EncodedMessage in, int kind, MessagePart part) {
        return in.has(part) ? new Address(DestinationKind.get((short) kind), text(in, part)) : null;
    }

    private static String text(EncodedMessage in, MessagePart part) {
        return in.has(part) ? Utf8.decode(in.buffer().byteArray(), in.offset(part), in.length(part)) : null;
    }

    private static ByteBuffer slice(EncodedMessage in, MessagePart part) {
        return ByteBuffer.wrap(in.buffer().byteArray())
                .slice(in.offset(part), in.length(part))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private static ByteBuffer decompress(ByteBuffer compressed) throws InvalidMessageException {
        byte[] body = CompressedBody.decompress(compressed.array(), compressed.arrayOffset(), compressed.remaining());
        if (body == null) {
            throw new InvalidMessageException("compressed body is malformed: length=" + compressed.remaining());
        }
        return ByteBuffer.wrap(body);
    }
}
