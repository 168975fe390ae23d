package io.epona.jms.admin;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A snapshot of a queue or topic. A topic's counts are the sums over its subscriptions.
 *
 * @param isQueue true for a queue, false for a topic
 * @param messages the number of messages, including those in flight
 * @param inFlight messages that consumers have received and not acknowledged
 * @param delayed messages that are not yet due for delivery
 * @param bytes the encoded size of the messages
 * @param subscriptions the number of a topic's subscriptions, durable or not
 * @param properties its own properties, sorted by key; the broker's settings apply to all other keys
 */
public record DestinationInfo(
        boolean isQueue,
        String name,
        long messages,
        long inFlight,
        long delayed,
        long bytes,
        long consumers,
        long subscriptions,
        Map<String, String> properties) {
    /** Copies the properties. */
    public DestinationInfo {
        properties = Collections.unmodifiableMap(new TreeMap<>(properties));
    }

    /** Which clients are paused: {@code senders}, {@code receivers} or {@code both}; empty for none. */
    public String paused() {
        return properties.getOrDefault("paused", "");
    }

    /** The reason for the pause; empty if none was given. */
    public String pauseReason() {
        return properties.getOrDefault("pauseReason", "");
    }
}
