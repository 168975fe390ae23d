package io.epona.jms.receive;

import io.epona.protocol.Protocol;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.wire.DestinationKind;

/**
 * The queue, topic or subscription that a consumer consumes from.
 *
 * @param destination the destination's name
 * @param subscription the subscription's name, empty for none
 * @param selector the message selector, empty for none
 * @param options the options of a topic subscription
 * @param isLoading whether this is a connection consumer, whose messages are loaded into other sessions
 */
public record ConsumerDestinationSpec(
        DestinationKind kind,
        String destination,
        String subscription,
        String selector,
        SubscriptionOptions options,
        boolean isLoading) {
    /** Creates the source of an ordinary consumer. */
    public ConsumerDestinationSpec(
            DestinationKind kind,
            String destination,
            String subscription,
            String selector,
            SubscriptionOptions options) {
        this(kind, destination, subscription, selector, options, false);
    }

    /** Returns a copy for a connection consumer. */
    public ConsumerDestinationSpec loading() {
        return new ConsumerDestinationSpec(kind, destination, subscription, selector, options, true);
    }

    /** Returns a copy with another start position. */
    public ConsumerDestinationSpec from(StartPosition startPosition) {
        return new ConsumerDestinationSpec(
                kind, destination, subscription, selector, options.from(startPosition), isLoading);
    }

    /** Whether the queue or subscription survives a broker restart. */
    boolean survivesRestart() {
        return options.isDurable()
                || kind == DestinationKind.QUEUE && !destination.startsWith(Protocol.TEMPORARY_PREFIX);
    }
}
