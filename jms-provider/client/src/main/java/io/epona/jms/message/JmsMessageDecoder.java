package io.epona.jms.message;

import io.epona.jms.destination.TemporaryOwner;
import io.epona.protocol.compression.CompressedBody;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.MessageFlagsDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;

/**
 * Decodes received bytes into messages. Reusable, by one thread at a time.
 *
 * <p>Headers are decoded eagerly, properties and body lazily, so a message costs a few small objects regardless of its
 * size. A compressed body is decompressed here, and no earlier, so that prefetched messages stay small. No length in
 * the input is trusted.
 */
public final class JmsMessageDecoder {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final io.epona.protocol.wire.MessageDecoder codec = new io.epona.protocol.wire.MessageDecoder();
    private final MessageFieldReader fields = new MessageFieldReader();
    private final DecodedDestinationCache destinations;
    private final DecodedDestinationCache replyTos;
    private final DeserializationFilter objectFilter;

    /** A decoder whose object messages may consist of the {@linkplain DeserializationFilter#standard() standard} classes. */
    public JmsMessageDecoder() {
        this(DeserializationFilter.standard());
    }

    /** A decoder whose object messages may consist of the classes that the filter allows. */
    public JmsMessageDecoder(DeserializationFilter objectFilter) {
        this(objectFilter, null);
    }

    /** @param temporaries deletes the temporary destinations in the messages' headers; null if they cannot be deleted */
    public JmsMessageDecoder(DeserializationFilter objectFilter, TemporaryOwner temporaries) {
        this.objectFilter = objectFilter;
        this.destinations = new DecodedDestinationCache(temporaries);
        this.replyTos = new DecodedDestinationCache(temporaries);
    }

    /**
     * Decodes a read-only message, which is marked redelivered if the delivery count is greater than 1.
     *
     * @param encoded owned by the message from now on, and must not be modified
     * @throws JMSException if the bytes are malformed; errors inside the properties or the body are detected when those
     *     are read
     */
    public EponaMessage decode(byte[] encoded, int offset, int length, int deliveryCount) throws JMSException {
        try {
            fields.wrap(new ByteArraySlice(encoded, offset, length));
            header.wrap(fields.buffer(), 0);
            SbeHeaderValidator.require(
                    header,
                    io.epona.protocol.wire.MessageDecoder.TEMPLATE_ID,
                    io.epona.protocol.wire.MessageDecoder.BLOCK_LENGTH);
            codec.wrap(fields.buffer(), MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
            fields.position(codec.limit());
            EponaMessage message = create(codec.bodyKind());
            decodeHeaders(message);
            ByteArraySlice properties = fields.data();
            ByteArraySlice body = codec.flags().compressed() ? decompress(fields.data()) : fields.data();
            message.receive(properties, codec.flags().hasBody() ? body : null, deliveryCount);
            return message;
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw MessageExceptionFactory.malformed("message is malformed: length=" + length, e);
        }
    }

    private static ByteArraySlice decompress(ByteArraySlice compressed) throws JMSException {
        byte[] body = CompressedBody.decompress(compressed.array(), compressed.offset(), compressed.length());
        if (body == null) {
            throw MessageExceptionFactory.malformed("compressed body is malformed: length=" + compressed.length());
        }
        return ByteArraySlice.of(body);
    }

    private EponaMessage create(BodyKind kind) throws JMSException {
        return switch (kind) {
            case EMPTY -> new EponaMessage();
            case TEXT -> new EponaTextMessage();
            case BYTES -> new EponaBytesMessage();
            case MAP -> new EponaMapMessage();
            case STREAM -> new EponaStreamMessage();
            case OBJECT -> new EponaObjectMessage(objectFilter);
            case NULL_VAL -> throw MessageExceptionFactory.malformed("unknown body kind: kind=" + codec.bodyKindRaw());
        };
    }

    private void decodeHeaders(EponaMessage message) throws JMSException {
        if (codec.priority() > 9) {
            throw MessageExceptionFactory.malformed("priority is out of range: priority=" + codec.priority());
        }
        MessageFlagsDecoder flags = codec.flags();
        message.setJMSDeliveryMode(flags.persistent() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT);
        message.setJMSPriority(codec.priority());
        message.setJMSTimestamp(flags.hasTimestamp() ? codec.timestampMs() : 0);
        message.setJMSExpiration(codec.expirationMs());
        message.setJMSDeliveryTime(codec.deliveryTimeMs());
        message.setJMSDestination(destinations.decode(codec.destinationKind(), fields.shortData()));
        message.setJMSMessageID(textIf(flags.hasMessageId(), fields.shortData()));
        decodeCorrelationId(message, flags, fields.shortData());
        message.setJMSType(textIf(flags.hasType(), fields.shortData()));
        message.setJMSReplyTo(replyTos.decode(codec.replyToKind(), fields.shortData()));
    }

    private static void decodeCorrelationId(EponaMessage message, MessageFlagsDecoder flags, ByteArraySlice id) {
        if (flags.hasCorrelationId() && flags.correlationIdIsBytes()) {
            message.setJMSCorrelationIDAsBytes(id.copy());
        } else {
            message.setJMSCorrelationID(textIf(flags.hasCorrelationId(), id));
        }
    }

    private static String textIf(boolean isPresent, ByteArraySlice text) {
        return isPresent ? text.text() : null;
    }
}
