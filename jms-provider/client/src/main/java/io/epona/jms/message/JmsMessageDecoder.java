package io.epona.jms.message;

import io.epona.jms.destination.TemporaryOwner;
import io.epona.protocol.compression.CompressedBody;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageFlagsDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;

/**
 * Decodes received bytes into messages. Reusable, by one thread at a time.
 *
 * <p>The message id, the properties and the body are decoded lazily, so a message costs a few small objects regardless of
 * its size. A compressed body is decompressed here, and no earlier, so that prefetched messages stay small. No length in
 * the input is trusted.
 */
public final class JmsMessageDecoder {
    private static final int BLOCK = MessageHeaderDecoder.ENCODED_LENGTH;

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
            return decode(new MessageFieldReader(new ByteArraySlice(encoded, offset, length)), deliveryCount);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw MessageExceptionFactory.malformed("message is malformed: length=" + length, e);
        }
    }

    private EponaMessage decode(MessageFieldReader fields, int deliveryCount) throws JMSException {
        int blockLength = SbeHeaderValidator.require(fields, MessageDecoder.TEMPLATE_ID, MessageDecoder.BLOCK_LENGTH);
        short flags = (short) fields.uint16At(BLOCK + MessageDecoder.flagsEncodingOffset());
        EponaMessage message = create(fields.uint8At(BLOCK + MessageDecoder.bodyKindEncodingOffset()));
        decodeBlock(fields, flags, message);
        fields.position(BLOCK + blockLength);
        message.setJMSDestination(destinations.decode(
                kindAt(fields, MessageDecoder.destinationKindEncodingOffset()), fields.shortData()));
        decodeTextHeaders(fields, flags, message);
        message.setJMSReplyTo(
                replyTos.decode(kindAt(fields, MessageDecoder.replyToKindEncodingOffset()), fields.shortData()));
        ByteArraySlice properties = fields.data();
        ByteArraySlice body = MessageFlagsDecoder.compressed(flags) ? decompress(fields.data()) : fields.data();
        message.receive(properties, MessageFlagsDecoder.hasBody(flags) ? body : null, deliveryCount);
        return message;
    }

    private static ByteArraySlice decompress(ByteArraySlice compressed) throws JMSException {
        byte[] body = CompressedBody.decompress(compressed.array(), compressed.offset(), compressed.length());
        if (body == null) {
            throw MessageExceptionFactory.malformed("compressed body is malformed: length=" + compressed.length());
        }
        return ByteArraySlice.of(body);
    }

    private EponaMessage create(short kind) throws JMSException {
        return switch (BodyKind.get(kind)) {
            case EMPTY -> new EponaMessage();
            case TEXT -> new EponaTextMessage();
            case BYTES -> new EponaBytesMessage();
            case MAP -> new EponaMapMessage();
            case STREAM -> new EponaStreamMessage();
            case OBJECT -> new EponaObjectMessage(objectFilter);
            case NULL_VAL -> throw MessageExceptionFactory.malformed("unknown body kind: kind=" + kind);
        };
    }

    private static void decodeBlock(MessageFieldReader fields, short flags, EponaMessage message) throws JMSException {
        int priority = fields.uint8At(BLOCK + MessageDecoder.priorityEncodingOffset());
        if (priority > 9) {
            throw MessageExceptionFactory.malformed("priority is out of range: priority=" + priority);
        }
        message.setJMSPriority(priority);
        message.setJMSDeliveryMode(
                MessageFlagsDecoder.persistent(flags) ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT);
        if (MessageFlagsDecoder.hasTimestamp(flags)) {
            message.setJMSTimestamp(fields.int64At(BLOCK + MessageDecoder.timestampMsEncodingOffset()));
        }
        message.setJMSExpiration(fields.int64At(BLOCK + MessageDecoder.expirationMsEncodingOffset()));
        message.setJMSDeliveryTime(fields.int64At(BLOCK + MessageDecoder.deliveryTimeMsEncodingOffset()));
    }

    private static DestinationKind kindAt(MessageFieldReader fields, int offset) {
        return DestinationKind.get(fields.uint8At(BLOCK + offset));
    }

    private static void decodeTextHeaders(MessageFieldReader fields, short flags, EponaMessage message)
            throws JMSException {
        ByteArraySlice id = fields.shortData();
        if (MessageFlagsDecoder.hasMessageId(flags)) {
            // A copy: the slice would keep the encoded body in memory after it has been decoded or cleared.
            message.setEncodedMessageId(id.copy());
        }
        ByteArraySlice correlationId = fields.shortData();
        if (MessageFlagsDecoder.hasCorrelationId(flags) && MessageFlagsDecoder.correlationIdIsBytes(flags)) {
            message.setJMSCorrelationIDAsBytes(correlationId.copy());
        } else if (MessageFlagsDecoder.hasCorrelationId(flags)) {
            message.setJMSCorrelationID(correlationId.text());
        }
        ByteArraySlice type = fields.shortData();
        if (MessageFlagsDecoder.hasType(flags)) {
            message.setJMSType(type.text());
        }
    }
}
