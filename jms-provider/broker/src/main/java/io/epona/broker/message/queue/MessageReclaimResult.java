package io.epona.broker.message.queue;

/** The result of a resuming client's claim to hold a message. */
public enum MessageReclaimResult {
    /** The message is now locked for the client. */
    LOCKED,
    /** Another consumer holds the message, or it is delayed. */
    TAKEN,
    /** The message has been removed. */
    GONE
}
