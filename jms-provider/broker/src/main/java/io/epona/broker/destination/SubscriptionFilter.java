package io.epona.broker.destination;

import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import java.util.function.Predicate;

/**
 * Decides which of its topic's messages a subscription receives.
 *
 * @param selector null for all messages
 * @param isLocal matches the senders that {@code noLocal} excludes; null if there are none
 */
public record SubscriptionFilter(MessageSelector selector, Predicate<SendingConnectionIdentity> isLocal) {
    public static final SubscriptionFilter ALL = new SubscriptionFilter(null, null);

    /** Admits nothing for now: the subscription is catching up and reads the messages from the journal. */
    static final SubscriptionFilter LATER = new SubscriptionFilter(null, _ -> true);

    boolean isAll() {
        return selector == null && isLocal == null;
    }

    /** @param sender null if the broker itself sends the message */
    boolean admits(StoredMessage message, SendingConnectionIdentity sender) {
        if (this == LATER || isLocal != null && sender != null && isLocal.test(sender)) {
            return false;
        }
        return selector == null || selector.matches(message.buffer(), message.offset(), message.length());
    }
}
