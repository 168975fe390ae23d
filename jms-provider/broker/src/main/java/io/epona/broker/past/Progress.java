package io.epona.broker.past;

import io.epona.broker.queue.MessageQueue;

/** What the journal records of a durable subscription that reads history: a message number, as the sequence of a producer. */
enum Progress {
    /** It began in the past, and has got the history up to this message. */
    CAUGHT_UP(0),

    /** A seek has merged the history up to this message. */
    MERGED(1),

    /** A seek will skip the messages up to this one. Forgotten as soon as it brings a message back. */
    SKIP_TO(2);

    private final long range;

    Progress(long range) {
        this.range = range;
    }

    /** These ids lie just above the lowest one; clients choose theirs at random. */
    long producerOf(MessageQueue subscription) {
        return Long.MIN_VALUE + (range << Integer.SIZE) + subscription.number();
    }
}
