package io.epona.broker.history.catchup;

import io.epona.broker.message.queue.MessageQueue;

/**
 * The kinds of progress that are journaled for a durable subscription that reads history. Each is a message number,
 * stored as the sequence of a synthetic producer.
 */
public enum SubscriptionCatchUpProgress {
    /** A catch-up has received the history up to this message. */
    CAUGHT_UP(0),

    /** A seek has merged the history up to this message. */
    MERGED(1),

    /** A seek will skip the messages up to this one. Cleared as soon as it restores a message. */
    SKIP_TO(2);

    private final long range;

    SubscriptionCatchUpProgress(long range) {
        this.range = range;
    }

    /** These ids lie just above the lowest long; clients choose theirs at random. */
    public long producerOf(MessageQueue subscription) {
        return Long.MIN_VALUE + (range << Integer.SIZE) + subscription.number();
    }

    /** Whether {@link #producerOf} can return this id. */
    public static boolean isProducer(long id) {
        return id < Long.MIN_VALUE + ((long) values().length << Integer.SIZE);
    }
}
