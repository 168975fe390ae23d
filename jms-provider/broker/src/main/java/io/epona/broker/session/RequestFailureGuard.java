package io.epona.broker.session;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;

/**
 * Runs the steps of a request that change nothing: all of a read-only request, and the validation phase of any other.
 * An unexpected exception in such a step rejects the request with {@link ErrorCode#INTERNAL_ERROR}, and is logged and
 * counted.
 *
 * <p>Everything else is fail-stop: an exception outside these steps, an {@link Error}, and an exception in a step that
 * has written to the journal after all. Decode the frame first, so that a truncated one is not taken for a bug. Event
 * loop only.
 */
public final class RequestFailureGuard {
    private static final AsyncLogger LOGGER = AsyncLogger.of(RequestFailureGuard.class);

    private final JournalEffectWriter effects;

    RequestFailureGuard(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /** A step that leaves the broker's state as it is. It may fill caches and write complete frames to its client. */
    @FunctionalInterface
    public interface Step {
        /** @throws RequestRejectedException to reject the request */
        void run() throws RequestRejectedException;
    }

    /** A {@link Step} with a result. */
    @FunctionalInterface
    public interface Query<T> {
        /** @throws RequestRejectedException to reject the request */
        T get() throws RequestRejectedException;
    }

    /** Runs a step; the caller rejects the request if this throws. */
    public void check(BrokerConnection connection, Step step) throws RequestRejectedException {
        get(connection, () -> {
            step.run();
            return null;
        });
    }

    /** As {@link #check}, and returns the result. */
    public <T> T get(BrokerConnection connection, Query<T> query) throws RequestRejectedException {
        long position = effects.lastPosition();
        try {
            return query.get();
        } catch (RuntimeException e) {
            if (e instanceof ProtocolViolationException || effects.lastPosition() != position) {
                throw e;
            }
            throw contain(connection, e);
        }
    }

    private static RequestRejectedException contain(BrokerConnection connection, RuntimeException cause) {
        connection.totals().onRequestFailed();
        // Tests fail on this prefix.
        LOGGER.error("request failed: client={} cause={}", connection.name(), cause.toString(), cause);
        // The exception's message stays in the log: it may quote data that this client must not see.
        return new RequestRejectedException(
                ErrorCode.INTERNAL_ERROR,
                "internal error, see the broker's log: cause="
                        + cause.getClass().getName());
    }
}
