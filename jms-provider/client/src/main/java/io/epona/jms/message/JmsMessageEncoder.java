package io.epona.jms.message;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageFlagsEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes messages into the bytes that are sent, stored and delivered. Reusable, by one thread at a time.
 */
public final class JmsMessageEncoder {
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final io.epona.protocol.wire.MessageEncoder codec = new io.epona.protocol.wire.MessageEncoder();
    private final MessageFieldWriter out = new MessageFieldWriter();

    /** The last destination name, which consecutive messages usually share, and its encoding. */
    private String destination;

    private byte[] encodedDestination = new byte[0];

    /** Encodes a message within the default limit. */
    public int encode(EponaMessage message, MutableDirectBuffer buffer, int offset) throws JMSException {
        return encode(message, buffer, offset, Protocol.MAX_MESSAGE_LENGTH);
    }

    /**
     * Encodes the message's current state, including its headers but not the delivery count. Received parts that were
     * not changed are copied as they are.
     *
     * @param buffer grows as needed; after an exception, its content from the offset on is undefined
     * @return the encoded size
     * @throws JMSException if the message is larger than the limit, or a header, a name or
     *     the number of values does not fit its field
     */
    public int encode(EponaMessage message, MutableDirectBuffer buffer, int offset, int limit) throws JMSException {
        requireEncodable(message, limit);
        codec.wrapAndApplyHeader(buffer, offset, header);
        encodeBlock(message);
        out.begin(buffer, offset, codec.limit(), limit);
        out.putShortData("JMSDestination", encodeDestination(nameOf(message.getJMSDestination())));
        message.encodeMessageId(out);
        encodeCorrelationId(message);
        out.putShortText("JMSType", message.getJMSType());
        out.putShortText("JMSReplyTo", nameOf(message.getJMSReplyTo()));
        message.properties().encodeTo(out);
        int headersLength = out.length();
        message.encodeBody(out);
        if (out.length() > Protocol.MAX_MESSAGE_LENGTH && headersLength > Protocol.MAX_HEADERS_LENGTH) {
            throw JmsExceptionFactory.of(
                    ErrorCode.MESSAGE_TOO_LONG,
                    "headers and properties are too long for a message above 16 MiB: length=" + headersLength
                            + " limit=" + Protocol.MAX_HEADERS_LENGTH);
        }
        return out.length();
    }

    private byte[] encodeDestination(String name) {
        if (!Objects.equals(name, destination)) {
            destination = name;
            encodedDestination = Utf8.encode(name == null ? "" : name);
        }
        return encodedDestination;
    }

    private static void requireEncodable(EponaMessage message, int limit) throws JMSException {
        if (message.minBodyLength() > limit) {
            throw JmsExceptionFactory.messageTooLong(message.minBodyLength(), limit);
        }
        int priority = message.getJMSPriority();
        if (priority < 0 || priority > 9) {
            throw MessageExceptionFactory.invalid(
                    "priority is out of range: priority=" + priority + " minimum=0 maximum=9");
        }
    }

    private void encodeBlock(EponaMessage message) throws JMSException {

        codec.buffer()
                .putShort(
                        codec.offset() + io.epona.protocol.wire.MessageEncoder.flagsEncodingOffset(),
                        flagsOf(message),
                        ByteOrder.LITTLE_ENDIAN);
        codec.priority((short) message.getJMSPriority())
                .bodyKind(message.bodyKind())
                .destinationKind(kindOf(message.getJMSDestination()))
                .replyToKind(kindOf(message.getJMSReplyTo()))
                .timestampMs(message.getJMSTimestamp())
                .expirationMs(message.getJMSExpiration())
                .deliveryTimeMs(message.getJMSDeliveryTime());
    }

    private static short flagsOf(EponaMessage message) throws JMSException {
        Durability durability = message.properties().durability();
        short flags = 0;
        flags = MessageFlagsEncoder.persistent(flags, message.getJMSDeliveryMode() == DeliveryMode.PERSISTENT);
        flags = MessageFlagsEncoder.hasMessageId(flags, message.hasMessageId());
        flags = MessageFlagsEncoder.hasCorrelationId(flags, message.hasCorrelationId());
        flags = MessageFlagsEncoder.correlationIdIsBytes(flags, message.hasBytesAsCorrelationId());
        flags = MessageFlagsEncoder.hasType(flags, message.getJMSType() != null);
        flags = MessageFlagsEncoder.hasBody(flags, message.hasBody());
        flags = MessageFlagsEncoder.hasTimestamp(flags, message.getJMSTimestamp() != 0);
        flags = MessageFlagsEncoder.asksForMemory(flags, durability == Durability.MEMORY);
        flags = MessageFlagsEncoder.asksForOs(flags, durability == Durability.OS);
        flags = MessageFlagsEncoder.asksForFsync(flags, durability == Durability.FSYNC);
        flags = MessageFlagsEncoder.delayed(flags, message.isDelayed());
        return MessageFlagsEncoder.grouped(flags, message.properties().hasGroup());
    }

    private void encodeCorrelationId(EponaMessage message) throws JMSException {
        if (message.hasBytesAsCorrelationId()) {
            out.putShortData("JMSCorrelationID", message.getJMSCorrelationIDAsBytes());
        } else {
            out.putShortText("JMSCorrelationID", message.getJMSCorrelationID());
        }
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
