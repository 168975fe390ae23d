package io.epona.amqp.message;

import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.SenderProperties;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.nio.ByteBuffer;

/** The message annotations of a sender: those that the gateway acts on, and those that it passes on. */
final class SentAnnotations {
    private static final String BROKER_ANNOTATION = JmsMapping.OPTIONAL + JmsMapping.BROKER_PROPERTY;

    private final ByteBuffer kept;
    private int keptCount;
    private BodyKind bodyKind;
    private DestinationKind destinationKind = DestinationKind.NONE;
    private DestinationKind replyToKind = DestinationKind.NONE;
    private long deliveryTimeMs;
    private long deliveryDelayMs;
    private Object stampedUser;
    private Object duplicateTrail;

    SentAnnotations(ByteBuffer map) throws InvalidMessageException {
        kept = ByteBuffer.allocate(map.remaining());
        AmqpReader in = new AmqpReader(map);
        for (int left = in.enter(); left > 0; left -= 2) {
            int start = in.position();
            String key = in.scalar() instanceof String text ? text : "";
            read(key, in);
            // Only the broker sets its annotations, and a client that forwards a message would repeat stale ones.
            if (!key.startsWith(BROKER_ANNOTATION)) {
                kept.put(in.since(start));
                keptCount += 2;
            }
        }
        kept.flip();
    }

    private void read(String key, AmqpReader in) throws InvalidMessageException {
        switch (key) {
            case JmsMapping.MESSAGE_TYPE -> bodyKind = JmsMapping.bodyKindOf(in.scalar());
            case JmsMapping.DESTINATION_TYPE -> destinationKind = JmsMapping.destinationKindOf(in.scalar());
            case JmsMapping.REPLY_TO_TYPE -> replyToKind = JmsMapping.destinationKindOf(in.scalar());
            case JmsMapping.DELIVERY_TIME -> deliveryTimeMs = milliseconds(key, in.scalar());
            case JmsMapping.DELIVERY_DELAY -> deliveryDelayMs = milliseconds(key, in.scalar());
            case JmsMapping.OPTIONAL + SenderProperties.STAMP -> stampedUser = in.scalar();
            case JmsMapping.OPTIONAL + DuplicateIdProperties.TRAIL -> duplicateTrail = in.scalar();
            default -> in.skip();
        }
    }

    /** Ignoring a value of another type would deliver the message early. */
    private static long milliseconds(String key, Object value) throws InvalidMessageException {
        if (value != null && !(value instanceof Number)) {
            throw new InvalidMessageException("annotation is neither a number nor a timestamp: key=" + key);
        }
        return value == null ? 0 : ((Number) value).longValue();
    }

    /** The encoded keys and values that receivers get. */
    ByteBuffer kept() {
        return kept;
    }

    int keptCount() {
        return keptCount;
    }

    /** The stamp of a message that the sender has received and now forwards; otherwise null. */
    String stampedUser() {
        return stampedUser instanceof String name ? name : null;
    }

    /** Like {@link #stampedUser}, for {@link DuplicateIdProperties#TRAIL}. */
    String duplicateTrail() {
        return duplicateTrail instanceof String trail ? trail : null;
    }

    /** Null unless the sender is a JMS client. */
    BodyKind bodyKind() {
        return bodyKind;
    }

    DestinationKind destinationKind() {
        return destinationKind;
    }

    DestinationKind replyToKind() {
        return replyToKind;
    }

    /** The requested delivery time, or 0. */
    long deliveryTimeMs(long nowMs) {
        if (deliveryTimeMs > 0 || deliveryDelayMs <= 0) {
            return Math.max(0, deliveryTimeMs);
        }
        return nowMs + Math.min(deliveryDelayMs, Long.MAX_VALUE - nowMs);
    }
}
