package io.epona.jms.message;

import io.epona.buffer.NioBuffer;
import io.epona.jms.destination.TemporaryOwner;
import io.epona.protocol.compression.CompressedBody;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MalformedMessageException;
import io.epona.protocol.message.ValueReader;
import io.epona.protocol.wire.BodyKind;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import java.util.Arrays;
import java.util.Objects;

/**
 * Decodes received bytes into messages. Reusable, by one thread at a time.
 *
 * <p>The message id, the properties and the body are decoded lazily, so a message costs a few small objects regardless
 * of its size. A compressed body is decompressed here, and no earlier, so that prefetched messages stay small.
 * Destinations, types and property names that are the same as in the last message are shared with it. No length in the
 * input is trusted.
 */
public final class JmsMessageDecoder {
    /** An array above this length is referred to only by the parts of a message that the application has not read. */
    private static final int SMALL_LENGTH = 1024;

    private final NioBuffer view = new NioBuffer();
    private final EncodedMessage in = new EncodedMessage();
    private final ValueReader properties = new ValueReader();
    private final RecentTexts types = new RecentTexts(1);
    private final RecentTexts propertyNames = new RecentTexts(MessageProperties.RECENT_NAMES);
    private final DecodedDestinationCache destinations;
    private final DecodedDestinationCache replyTos;
    private final DeserializationFilter objectFilter;

    /**
     * A decoder whose object messages may consist of the {@linkplain DeserializationFilter#standard() standard}
     * classes.
     */
    public JmsMessageDecoder() {
        this(DeserializationFilter.standard());
    }

    /** A decoder whose object messages may consist of the classes that the filter allows. */
    public JmsMessageDecoder(DeserializationFilter objectFilter) {
        this(objectFilter, null);
    }

    /**
     * @param temporaries deletes the temporary destinations in the messages' headers; null if they cannot be deleted
     */
    public JmsMessageDecoder(DeserializationFilter objectFilter, TemporaryOwner temporaries) {
        this.objectFilter = objectFilter;
        this.destinations = new DecodedDestinationCache(temporaries);
        this.replyTos = new DecodedDestinationCache(temporaries);
    }

    /**
     * Decodes a read-only message, which is marked redelivered if the delivery count is greater than 1.
     *
     * @param encoded if it holds nothing else, the message keeps it, and it must not be modified any more. Otherwise
     *     the message takes a copy of its bytes, so that it does not keep a whole frame in memory
     * @throws JMSException if the bytes are malformed; errors inside the properties or the body are detected when those
     *     are read
     */
    public EponaMessage decode(byte[] encoded, int offset, int length, int deliveryCount) throws JMSException {
        Objects.checkFromIndexSize(offset, length, encoded.length);
        byte[] own = length == encoded.length ? encoded : Arrays.copyOfRange(encoded, offset, offset + length);
        view.wrap(own);
        try {
            in.wrapValid(view, 0, length);
            return decode(own, deliveryCount);
        } catch (MalformedMessageException | IllegalArgumentException e) {
            throw MessageExceptionFactory.malformed(
                    "message is malformed: length=" + length + " reason=" + e.getMessage(), e);
        } finally {
            if (length > SMALL_LENGTH) {
                view.wrap(ByteArraySlice.EMPTY.array());
            }
        }
    }

    private EponaMessage decode(byte[] own, int deliveryCount) throws JMSException {
        EponaMessage message = create(BodyKind.get((short) in.bodyKind()));
        message.setJMSPriority(in.priority());
        message.setJMSDeliveryMode(in.isPersistent() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT);
        message.setJMSTimestamp(in.timestampMs());
        message.setJMSExpiration(in.expirationMs());
        message.setJMSDeliveryTime(in.deliveryTimeMs());
        decodeTextHeaders(own, message);
        if (in.has(MessagePart.PROPERTIES)) {
            boolean hasTrail = DuplicateIdProperties.trailLength(in, properties) > 0;
            message.receiveProperties(slice(own, MessagePart.PROPERTIES), propertyNames, deliveryCount, hasTrail);
        }
        ByteArraySlice body = slice(own, MessagePart.BODY);
        if (in.isCompressed()) {
            body = decompress(body);
        }
        message.receive(in.has(MessagePart.BODY) ? body : null, deliveryCount);
        return message;
    }

    private void decodeTextHeaders(byte[] own, EponaMessage message) throws JMSException {
        message.setJMSDestination(destinations.decode(in, in.destinationKind(), MessagePart.DESTINATION));
        if (in.has(MessagePart.REPLY_TO)) {
            message.setJMSReplyTo(replyTos.decode(in, in.replyToKind(), MessagePart.REPLY_TO));
        }
        if (in.has(MessagePart.MESSAGE_ID) && own.length > SMALL_LENGTH) {
            message.setEncodedMessageId(in.bytes(MessagePart.MESSAGE_ID));
        } else if (in.has(MessagePart.MESSAGE_ID)) {
            message.setEncodedMessageId(slice(own, MessagePart.MESSAGE_ID));
        }
        if (in.has(MessagePart.CORRELATION_ID) && in.isCorrelationIdBytes()) {
            message.setJMSCorrelationIDAsBytes(in.bytes(MessagePart.CORRELATION_ID));
        } else if (in.has(MessagePart.CORRELATION_ID)) {
            message.setJMSCorrelationID(slice(own, MessagePart.CORRELATION_ID).text());
        }
        if (in.has(MessagePart.TYPE)) {
            message.setJMSType(types.decode(0, own, in.offset(MessagePart.TYPE), in.length(MessagePart.TYPE)));
        }
    }

    private ByteArraySlice slice(byte[] own, MessagePart part) {
        return new ByteArraySlice(own, in.offset(part), in.length(part));
    }

    private static ByteArraySlice decompress(ByteArraySlice compressed) throws JMSException {
        byte[] body = CompressedBody.decompress(compressed.array(), compressed.offset(), compressed.length());
        if (body == null) {
            throw MessageExceptionFactory.malformed("compressed body is malformed: length=" + compressed.length());
        }
        return ByteArraySlice.of(body);
    }

    private EponaMessage create(BodyKind kind) {
        return switch (kind) {
            case TEXT -> new EponaTextMessage();
            case BYTES -> new EponaBytesMessage();
            case MAP -> new EponaMapMessage();
            case STREAM -> new EponaStreamMessage();
            case OBJECT -> new EponaObjectMessage(objectFilter);
            case EMPTY, NULL_VAL -> new EponaMessage();
        };
    }
}
