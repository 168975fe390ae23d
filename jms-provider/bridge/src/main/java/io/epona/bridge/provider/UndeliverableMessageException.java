package io.epona.bridge.provider;

import jakarta.jms.JMSException;

/**
 * The bridge cannot receive messages of a queue, so only {@link Provider#parkUndeliverable} can get them out of the
 * way.
 */
public final class UndeliverableMessageException extends JMSException {
    private static final long serialVersionUID = 1L;

    private final String queue;
    private final String filter;
    private final long[] enqueueIds;

    /**
     * @param queue the broker's name for the queue or subscription
     * @param filter the consumer's, in the broker's syntax; null for none
     * @param enqueueIds none if the broker has closed the consumer without naming the message
     */
    UndeliverableMessageException(String reason, String queue, String filter, long... enqueueIds) {
        super(reason);
        this.queue = queue;
        this.filter = filter;
        this.enqueueIds = enqueueIds;
    }

    /** For a message that may well be deliverable once the source is set up differently. */
    static UndeliverableMessageException staying(String reason) {
        return new UndeliverableMessageException(reason, null, null);
    }

    /** If not, the message stays in its queue. */
    public boolean isToBeParked() {
        return queue != null;
    }

    String queue() {
        return queue;
    }

    String filter() {
        return filter;
    }

    long[] enqueueIds() {
        return enqueueIds;
    }
}
