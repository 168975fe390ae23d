package io.epona.broker.destination.flow;

/** How a client learns the outcome of a send. */
public enum SendMode {
    /** The broker confirms or rejects the send's sequence. */
    CONFIRMED,
    /** The outcome is that of the commit. */
    TRANSACTED,
    /** The client does not wait, so a rejection can only be logged. */
    UNCONFIRMED;

    /** @param sequence the producer's sequence; 0 if the client expects no confirmation */
    public static SendMode of(long sequence, boolean isTransacted) {
        if (isTransacted) {
            return TRANSACTED;
        }
        return sequence == 0 ? UNCONFIRMED : CONFIRMED;
    }
}
