package io.epona.jms.receive;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.GroupHash;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.FixedFields;
import io.epona.protocol.message.ValueReader;
import java.nio.charset.StandardCharsets;

/**
 * A message as the broker delivered it, still encoded. The message is guarded by the session lock while it is
 * prefetched, and then belongs to the thread that has taken or claimed the delivery.
 */
public final class InboundDelivery {
    /** The number of priority levels. */
    static final int PRIORITIES = 10;

    private static final byte[] GROUP_ID = "JMSXGroupID".getBytes(StandardCharsets.UTF_8);

    private final long id;
    private final long messageNumber;
    private final int deliveryCount;
    private final boolean isPersistent;
    private final int length;
    private final byte priority;
    private final long expirationMs;
    private boolean isInGroup;
    private boolean isFirstInGroup;
    private byte[] message;

    public InboundDelivery(long id, long messageNumber, int deliveryCount, boolean isPersistent, byte[] message) {
        this.id = id;
        this.messageNumber = messageNumber;
        this.deliveryCount = deliveryCount;
        this.isPersistent = isPersistent;
        this.length = message.length;
        this.priority = (byte) FixedFields.priority(message, 0, message.length);
        this.expirationMs = FixedFields.expirationMs(message);
        this.message = message;
    }

    /** Moves the message into a new delivery for another consumer. */
    InboundDelivery renumbered(long newId) {
        InboundDelivery delivery =
                new InboundDelivery(newId, messageNumber, deliveryCount, isPersistent, takeMessage());
        delivery.setGroup(isInGroup, isFirstInGroup);
        return delivery;
    }

    /**
     * Sets the message group flags; call this before the delivery is shared.
     *
     * @param isFirst whether it is the first message of its group for this consumer
     */
    public void setGroup(boolean inGroup, boolean isFirst) {
        isInGroup = inGroup;
        isFirstInGroup = isFirst;
    }

    public boolean isInGroup() {
        return isInGroup;
    }

    /** The {@link GroupHash} of a message that is in a group, and has not been taken. */
    public long groupHash() {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(message);
        ValueReader values = EncodedMessage.of(buffer, 0, length).properties(new ValueReader());
        while (values.next()) {
            if (values.hasName(GROUP_ID)) {
                return GroupHash.of(values.buffer(), values.contentOffset(), values.contentLength());
            }
        }
        return 0;
    }

    /** Whether it is the first message of its group for this consumer. */
    public boolean isFirstInGroup() {
        return isFirstInGroup;
    }

    /** Sequential per consumer, starting at 1. */
    public long id() {
        return id;
    }

    /** Unique on its shard. */
    public long messageNumber() {
        return messageNumber;
    }

    /** 1 at the first delivery. */
    public int deliveryCount() {
        return deliveryCount;
    }

    boolean isPersistent() {
        return isPersistent;
    }

    /** The message's priority; prefetched messages with the highest are delivered first. */
    int priority() {
        return priority;
    }

    /** The message's {@code JMSExpiration}; 0 if it never expires. */
    public long expirationMs() {
        return expirationMs;
    }

    /** The size of the encoded message. */
    int length() {
        return length;
    }

    /** Returns the encoded message, which this delivery keeps. */
    public byte[] message() {
        return message;
    }

    /** Transfers ownership of the encoded message to the caller; call at most once. */
    public byte[] takeMessage() {
        byte[] taken = message;
        message = null;
        return taken;
    }
}
