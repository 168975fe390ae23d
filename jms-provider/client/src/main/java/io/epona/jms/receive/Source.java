package io.epona.jms.receive;

import io.epona.protocol.Protocol;
import io.epona.protocol.text.Beginning;
import io.epona.protocol.wire.DestinationKind;

/**
 * The queue, topic or subscription that a consumer consumes from.
 *
 * @param destination the destination's name
 * @param subscription the subscription's name, empty for none
 * @param selector the message selector, empty for none
 * @param terms the options of a topic subscription
 * @param isLoading whether this is a connection consumer, whose messages are loaded into other sessions
 */
public record Source(
        DestinationKind kind,
        String destination,
        String subscription,
        String selector,
        SubscriptionTerms terms,
        boolean isLoading) {
    /** Creates the source of an ordinary consumer. */
    public Source(
            DestinationKind kind, String destination, String subscription, String selector, SubscriptionTerms terms) {
        this(kind, destination, subscription, selector, terms, false);
    }

    /** Returns a copy for a connection consumer. */
    public Source loading() {
        return new Source(kind, destination, subscription, selector, terms, true);
    }

    /** Returns a copy with another start position. */
    public Source from(Beginning beginning) {
        return new Source(kind, destination, subscription, selector, terms.from(beginning), isLoading);
    }

    /** Whether the queue or subscription survives a broker restart. */
    boolean outlivesBroker() {
        return terms.isDurable() || kind == DestinationKind.QUEUE && !destination.startsWith(Protocol.TEMPORARY_PREFIX);
    }
}
