package io.epona.broker.queue;

/** Which messages consumers must not see yet, because they or what put them into their queue is not durable. */
final class Visibility {
    private long durablePosition;
    private long firstWithheld;

    long durablePosition() {
        return durablePosition;
    }

    /** Hides the messages in the journal from this position on. */
    void hideFromPosition(long position) {
        durablePosition = position;
    }

    /** Hides the messages from this number on. */
    void hideFromNumber(long number) {
        firstWithheld = number;
    }

    boolean hides(long position, long number) {
        return position >= durablePosition || number >= firstWithheld;
    }
}
