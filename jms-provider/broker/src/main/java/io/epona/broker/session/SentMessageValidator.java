package io.epona.broker.session;

import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.OmittedMessage;
import io.epona.protocol.message.SenderStamper;

/**
 * Checks the checksum and length of the messages that clients send. Of a compressed one it checks the declared length
 * only: decompressing every message would cost the event loop too much. Event loop only.
 */
final class SentMessageValidator {
    private final int limit;
    private final DeliveryStatistics statistics;

    SentMessageValidator(int limit, DeliveryStatistics statistics) {
        this.limit = limit;
        this.statistics = statistics;
    }

    /** Counts a message that does not match its checksum. */
    void countDamaged() {
        statistics.onDamagedInTransit();
    }

    /** Ends the connection for a length that no client of any version sends. */
    void checkLength(int length) {
        ProtocolViolationException violation = violationOf(length);
        if (violation != null) {
            throw violation;
        }
    }

    private ProtocolViolationException violationOf(int length) {
        return length
                        <= Math.max(limit, Protocol.MAX_MESSAGE_LENGTH)
                                + SenderStamper.MAX_ALLOWANCE
                                + DuplicateIdProperties.MAX_TRAIL_PROPERTY_LENGTH
                ? null
                : new ProtocolViolationException(
                        ErrorCode.FRAME_TOO_LONG, "message too long: length=" + length + " limit=" + limit);
    }

    /** The error that ends the connection for a message that no client of any version sends; null for any other. */
    ProtocolViolationException violationOf(StoredMessage message) {
        ProtocolViolationException tooLong = violationOf(message.length());
        if (tooLong != null) {
            return tooLong;
        } else if (message.externalBody() != null) {
            // It could name the body of another message.
            return new ProtocolViolationException(
                    ErrorCode.MALFORMED_FRAME, "message has a reserved flag: length=" + message.length());
        } else if (!hasValidCompression(message)) {
            return new ProtocolViolationException(
                    ErrorCode.MALFORMED_FRAME,
                    "compressed message declares an invalid length: length=" + message.length() + " limit="
                            + Protocol.MAX_MESSAGE_LENGTH);
        }
        return null;
    }

    /**
     * Rejects a message whose client did not know the limit: it has sent it to another broker first.
     *
     * @param growth what the broker has added, which does not count. Nor does the stamp that an imported message
     *     already has, or a duplicate trail
     */
    void checkLimit(StoredMessage message, int growth) throws RequestRejectedException {
        int length = plainLength(message) - growth;
        boolean isTooLong = length > limit
                && length
                                - SenderStamper.importAllowance(message.buffer(), message.offset(), message.length())
                                - DuplicateIdProperties.trailLength(
                                        message.buffer(), message.offset(), message.length())
                        > limit;
        if (isTooLong || isOmitted(message)) {
            throw new RequestRejectedException(ErrorCode.MESSAGE_TOO_LONG, describeExcess(message, length));
        }
    }

    private String describeExcess(StoredMessage message, int length) {
        if (isOmitted(message)) {
            return "message is too long for the broker that it was resent to: limit=" + limit;
        }
        return "message is too long: length=" + length + " limit=" + limit;
    }

    private boolean hasValidCompression(StoredMessage message) {
        return !MessageCompression.isCompressed(message.buffer(), message.offset(), message.length())
                || MessageCompression.hasValidLength(message.buffer(), message.offset(), message.length());
    }

    private static int plainLength(StoredMessage message) {
        return message.externalBody() != null
                ? message.size()
                : MessageCompression.plainLength(message.buffer(), message.offset(), message.length());
    }

    private static boolean isOmitted(StoredMessage message) {
        return OmittedMessage.isOne(message.buffer(), message.offset(), message.length());
    }
}
