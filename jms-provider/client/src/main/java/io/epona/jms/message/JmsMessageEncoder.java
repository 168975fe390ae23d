package io.epona.jms.message;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.message.UnencodableMessageException;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import java.nio.ByteBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes messages into the bytes that are sent, stored and delivered. Names that are the same as in the last message
 * are not converted again. Reusable, by one thread at a time.
 */
public final class JmsMessageEncoder {
    private static final int DESTINATION = 0;
    private static final int TYPE = 1;
    private static final int REPLY_TO = 2;

    private final MessageWriter out;
    private final RecentTexts headers = new RecentTexts(REPLY_TO + 1);
    private final RecentTexts propertyNames = new RecentTexts(MessageProperties.RECENT_NAMES);

    /** An encoder that copies each message into the buffer in full. */
    public JmsMessageEncoder() {
        this(MessageWriter.NO_LIMIT);
    }

    /** An encoder that leaves a longer body to {@link #takeSharedBody}, if the message has it as encoded bytes. */
    public JmsMessageEncoder(int maxCopiedBodyLength) {
        out = new MessageWriter(maxCopiedBodyLength);
    }

    /**
     * Returns the end of the last message that is not in the buffer, or null. These bytes stay as they are, whatever
     * happens to the message.
     */
    public ByteBuffer takeSharedBody() {
        return out.takeSharedBody();
    }

    /** Encodes a message within the default limit. */
    public int encode(EponaMessage message, MutableDirectBuffer buffer, int offset) throws JMSException {
        return encode(message, buffer, offset, Protocol.MAX_MESSAGE_LENGTH);
    }

    /** Encodes a message with all its properties. */
    public int encode(EponaMessage message, MutableDirectBuffer buffer, int offset, int limit) throws JMSException {
        return encode(message, buffer, offset, limit, false);
    }

    /**
     * Encodes the message's current state, including its headers but not the delivery count. A received body that was
     * not decoded is copied as it is.
     *
     * @param buffer grows as needed; after an exception, its content from the offset on is undefined
     * @param omitsSender whether to leave out the properties that a broker sets if it verifies senders
     * @return the encoded size
     * @throws JMSException if the message is larger than the limit, or a header, a name or
     *     the number of values does not fit its field
     */
    public int encode(EponaMessage message, MutableDirectBuffer buffer, int offset, int limit, boolean omitsSender)
            throws JMSException {
        if (message.minBodyLength() > limit) {
            throw JmsExceptionFactory.messageTooLong(message.minBodyLength(), limit);
        }
        try {
            out.begin(buffer, offset, limit);
            encodeFixedFields(message);
            encodeTextHeaders(message);
            message.encodeProperties(out, propertyNames, omitsSender);
            message.encodeBody(out);
            int length = out.finish();
            out.requireSendable(length);
            return length;
        } catch (UnencodableMessageException e) {
            throw JmsExceptionFactory.of(e.code(), e.getMessage());
        }
    }

    private void encodeFixedFields(EponaMessage message) throws JMSException {
        out.priority(message.getJMSPriority())
                .persistent(message.getJMSDeliveryMode() == DeliveryMode.PERSISTENT)
                .delayed(message.isDelayed())
                .bodyKind(message.bodyKind().value())
                .destinationKind(kindOf(message.getJMSDestination()))
                .replyToKind(kindOf(message.getJMSReplyTo()))
                .timestampMs(message.getJMSTimestamp() != 0, message.getJMSTimestamp())
                .expirationMs(message.getJMSExpiration())
                .deliveryTimeMs(message.getJMSDeliveryTime());
    }

    private void encodeTextHeaders(EponaMessage message) {
        out.put(MessagePart.DESTINATION, headers.encode(DESTINATION, nameOf(message.getJMSDestination())));
        message.encodeIds(out);
        out.put(MessagePart.TYPE, headers.encode(TYPE, message.getJMSType()));
        out.put(MessagePart.REPLY_TO, headers.encode(REPLY_TO, nameOf(message.getJMSReplyTo())));
    }

    private static DestinationKind kindOf(Destination destination) throws JMSException {
        if (destination == null) {
            return DestinationKind.NONE;
        } else if (destination instanceof EponaDestination ours) {
            return ours.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC;
        }
        throw JmsExceptionFactory.of(
                ErrorCode.INVALID_DESTINATION,
                "destination belongs to another provider: class="
                        + destination.getClass().getName());
    }

    private static String nameOf(Destination destination) {
        return destination == null ? null : ((EponaDestination) destination).name();
    }
}
