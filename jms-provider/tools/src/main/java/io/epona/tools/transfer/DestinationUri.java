package io.epona.tools.transfer;

import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.settings.NamePattern;
import io.epona.protocol.message.EncodedMessage;

/** A queue or topic, written as {@code queue://name} or {@code topic://name}. The name is never parsed for options. */
public record DestinationUri(boolean isQueue, String name) implements Comparable<DestinationUri> {
    private static final String QUEUE = "queue://";
    private static final String TOPIC = "topic://";

    public static DestinationUri queue(String name) {
        return new DestinationUri(true, name);
    }

    public static DestinationUri topic(String name) {
        return new DestinationUri(false, name);
    }

    /** @return null if the text has neither scheme */
    public static DestinationUri parse(String text) {
        boolean isQueue = text.startsWith(QUEUE);
        return isQueue || text.startsWith(TOPIC) ? new DestinationUri(isQueue, text.substring(QUEUE.length())) : null;
    }

    /** The destination that a message was sent to. */
    public static DestinationUri of(EncodedMessage message) {
        return new DestinationUri(message.isForQueue(), message.text(EncodedMessage.MessagePart.DESTINATION));
    }

    public boolean isWildcard() {
        return !isQueue && NamePattern.isPattern(name);
    }

    public boolean isTemporary() {
        return TemporaryDestinations.isTemporary(name);
    }

    @Override
    public int compareTo(DestinationUri other) {
        return isQueue == other.isQueue ? name.compareTo(other.name) : isQueue ? -1 : 1;
    }

    @Override
    public String toString() {
        return (isQueue ? QUEUE : TOPIC) + name;
    }
}
