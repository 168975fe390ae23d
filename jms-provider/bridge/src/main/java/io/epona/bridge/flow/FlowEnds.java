package io.epona.bridge.flow;

import io.epona.bridge.provider.DestinationName;
import io.epona.protocol.Wildcards;

/** The destination that a flow takes messages from, and the one that it sends them to. */
public record FlowEnds(DestinationName source, DestinationName target) {
    /** Begins the name of each queue for parked messages. */
    public static final String PARKED_PREFIX = "PARKED.";

    /**
     * Parses {@code SOURCE}, for a target of the same name, or {@code SOURCE=TARGET}.
     *
     * @throws IllegalArgumentException if it is neither
     */
    public static FlowEnds parse(String text) {
        String[] ends = text.split("=(?=(queue|topic)://)", 2);
        FlowEnds parsed = new FlowEnds(DestinationName.parse(ends[0]), DestinationName.parse(ends[ends.length - 1]));
        if (ends.length == 1
                ? parsed.isPattern() && parsed.source.isTopic()
                : parsed.isPattern() || Wildcards.isPattern(parsed.target.name())) {
            throw new IllegalArgumentException("wildcards are only for queues that keep their names: flow=" + text);
        } else if (parsed.source.name().endsWith(">") || parsed.source.name().contains(",")) {
            // ActiveMQ Classic would merge all those destinations into one target.
            throw new IllegalArgumentException(
                    "name several queues with the wildcards * and #, or one by one: flow=" + text);
        }
        return parsed;
    }

    public boolean isPattern() {
        return Wildcards.isPattern(source.name());
    }

    /**
     * The queue of the source's broker for the messages that cannot be converted. Artemis would split its name at
     * {@code ::}.
     */
    public DestinationName parked() {
        return DestinationName.queue(PARKED_PREFIX + source.name().replace("::", "."));
    }
}
