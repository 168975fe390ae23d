package io.epona.jms.receive;

import io.epona.protocol.text.StartPosition;

/**
 * The options of a topic subscription; a queue consumer has the defaults.
 *
 * @param isDurable whether it outlives its consumers
 * @param isShared whether it may have several consumers
 * @param isNoLocal whether it excludes messages sent by its own connection or client id
 * @param startPosition its start position, if it is new
 */
public record SubscriptionOptions(boolean isDurable, boolean isShared, boolean isNoLocal, StartPosition startPosition) {
    private SubscriptionOptions(boolean isDurable, boolean isShared, boolean isNoLocal) {
        this(isDurable, isShared, isNoLocal, StartPosition.AT_END);
    }

    /** Returns a copy with another start position. */
    public SubscriptionOptions from(StartPosition newStartPosition) {
        return new SubscriptionOptions(isDurable, isShared, isNoLocal, newStartPosition);
    }

    /** Unshared and non-durable, including local messages. */
    public static final SubscriptionOptions PLAIN = new SubscriptionOptions(false, false, false);

    /** Shared, and not durable. */
    public static final SubscriptionOptions SHARED = new SubscriptionOptions(false, true, false);

    /** Shared and durable. */
    public static final SubscriptionOptions SHARED_DURABLE = new SubscriptionOptions(true, true, false);

    /** Unshared and non-durable. */
    public static SubscriptionOptions of(boolean isNoLocal) {
        return isNoLocal ? new SubscriptionOptions(false, false, true) : PLAIN;
    }

    /** Unshared and durable. */
    public static SubscriptionOptions durable(boolean isNoLocal) {
        return new SubscriptionOptions(true, false, isNoLocal);
    }
}
