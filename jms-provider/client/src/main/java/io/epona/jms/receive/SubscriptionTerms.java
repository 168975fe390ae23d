package io.epona.jms.receive;

import io.epona.protocol.text.Beginning;

/**
 * The options of a topic subscription; a queue consumer has the defaults.
 *
 * @param isDurable whether it outlives its consumers
 * @param isShared whether it may have several consumers
 * @param isNoLocal whether it excludes messages sent by its own connection or client id
 * @param beginning its start position, if it is new
 */
public record SubscriptionTerms(boolean isDurable, boolean isShared, boolean isNoLocal, Beginning beginning) {
    private SubscriptionTerms(boolean isDurable, boolean isShared, boolean isNoLocal) {
        this(isDurable, isShared, isNoLocal, Beginning.AT_END);
    }

    /** Returns a copy with another start position. */
    public SubscriptionTerms from(Beginning newBeginning) {
        return new SubscriptionTerms(isDurable, isShared, isNoLocal, newBeginning);
    }

    /** Unshared and non-durable, including local messages. */
    public static final SubscriptionTerms PLAIN = new SubscriptionTerms(false, false, false);

    /** Shared, and not durable. */
    public static final SubscriptionTerms SHARED = new SubscriptionTerms(false, true, false);

    /** Shared and durable. */
    public static final SubscriptionTerms SHARED_DURABLE = new SubscriptionTerms(true, true, false);

    /** Unshared and non-durable. */
    public static SubscriptionTerms of(boolean isNoLocal) {
        return isNoLocal ? new SubscriptionTerms(false, false, true) : PLAIN;
    }

    /** Unshared and durable. */
    public static SubscriptionTerms durable(boolean isNoLocal) {
        return new SubscriptionTerms(true, false, isNoLocal);
    }
}
