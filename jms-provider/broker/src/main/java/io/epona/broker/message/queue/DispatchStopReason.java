package io.epona.broker.message.queue;

/** The reason why a dispatch turn ended. */
public enum DispatchStopReason {
    /** There is no message to deliver, or no consumer can accept one. */
    DONE,
    /** The next message is not durable yet. */
    NOT_DURABLE,
    /** A consumer could take a message, but must wait until a higher {@link DeliveryHorizon} is durable. */
    AT_HORIZON,
    /** A consumer needs a message that is being read from the disk. */
    AWAITING_READ,
    /** The turn's limit was reached. */
    LIMIT,
    /** A consumer could take a message, but the delivery rate allows no more. */
    THROTTLED;

    /** Whether the turn has ended before it has looked at all messages that consumers could take now. */
    boolean isUnfinished() {
        return this == LIMIT || this == AWAITING_READ;
    }
}
