package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Counts the messages of one bulk operation against its limit. A step whose response was lost counts with all the
 * messages that it may have handled, so the limit holds whatever the broker did. Not thread-safe.
 */
final class BulkProgress {
    private static final int STEP_MESSAGES = 1_000;

    private final long limit;
    private final BooleanSupplier isIdempotent;
    private final LongConsumer listener;
    private long count;
    private long inDoubt;
    private long lastMessage;

    /**
     * @param limit {@link Long#MAX_VALUE} for none
     * @param isIdempotent whether a step that is repeated now handles the same messages
     */
    BulkProgress(long limit, BooleanSupplier isIdempotent, LongConsumer listener) throws JMSException {
        if (limit < 1) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "limit must be at least 1: limit=" + limit);
        }
        this.limit = limit;
        this.isIdempotent = isIdempotent;
        this.listener = listener;
    }

    /** Whether a step may be sent again after a reconnect. */
    boolean isRepeatable() {
        return limit == Long.MAX_VALUE;
    }

    boolean isAtLimit() {
        return nextStep() == 0;
    }

    /** How many messages the next step may handle. */
    int nextStep() {
        return (int) Math.min(STEP_MESSAGES, limit - count - inDoubt);
    }

    void onHandled(long messages) {
        count += messages;
        listener.accept(count);
    }

    /** Notes where the range of a shard ends. Numbers are arrival times, so the highest serves for all shards. */
    void onRange(long last) {
        lastMessage = Math.max(lastMessage, last);
    }

    long lastMessage() {
        return lastMessage;
    }

    void onResponseLost() {
        inDoubt += isIdempotent.getAsBoolean() ? 0 : nextStep();
    }

    /** Messages that still match are found again, so only the last pass counts them. */
    void onFurtherPass() {
        count = isIdempotent.getAsBoolean() ? 0 : count;
    }

    /** @throws JMSException if the operation has stopped at a limit that it may not have reached */
    MessagesHandled result(long leftInFlight) throws JMSException {
        if (inDoubt > 0 && isAtLimit()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "connection was lost during the operation, which has stopped so as not to exceed its limit; check"
                            + " the queue before you repeat it: handledAtLeast=" + count + " handledAtMost=" + limit);
        }
        return new MessagesHandled(count, leftInFlight);
    }
}
