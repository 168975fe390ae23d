package io.epona.broker.message.queue;

import java.util.function.LongUnaryOperator;

/** Hides messages from consumers while they, or the records that enqueued them, are not durable. */
final class DurabilityVisibilityGate {
    private final LongUnaryOperator originOf;
    private long durablePosition;
    private long firstWithheld;

    DurabilityVisibilityGate(LongUnaryOperator originOf) {
        this.originOf = originOf;
    }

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
        return position >= durablePosition && originOf.applyAsLong(position) >= durablePosition
                || number >= firstWithheld;
    }
}
