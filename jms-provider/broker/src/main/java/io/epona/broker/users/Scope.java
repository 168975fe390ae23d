package io.epona.broker.users;

import io.epona.protocol.Protocol;

/**
 * Where a right holds: at a queue, at a topic, or for the broker as a whole.
 *
 * @param name of the queue or topic, which may be a pattern of topics; else empty
 */
public record Scope(Kind kind, String name) {
    /** What concerns no single destination, such as branches of distributed transactions. */
    public static final Scope BROKER = new Scope(Kind.BROKER, "");

    private static final String QUEUE_SCHEME = "queue://";
    private static final String TOPIC_SCHEME = "topic://";

    /** What it is. */
    public enum Kind {
        /** A queue. */
        QUEUE,
        /** A topic. */
        TOPIC,
        /** The broker. */
        BROKER
    }

    /** A queue. */
    public static Scope queue(String name) {
        return new Scope(Kind.QUEUE, name);
    }

    /** A topic, or a pattern of topics. */
    public static Scope topic(String name) {
        return new Scope(Kind.TOPIC, name);
    }

    /**
     * Reads {@code queue://name}, {@code topic://name} or {@code broker}.
     *
     * @throws IllegalArgumentException if it is none of these
     */
    public static Scope parse(String text) {
        if (text.equals(BROKER.toString())) {
            return BROKER;
        } else if (text.startsWith(QUEUE_SCHEME) && text.length() > QUEUE_SCHEME.length()) {
            return queue(text.substring(QUEUE_SCHEME.length()));
        } else if (text.startsWith(TOPIC_SCHEME) && text.length() > TOPIC_SCHEME.length()) {
            return topic(text.substring(TOPIC_SCHEME.length()));
        }
        throw new IllegalArgumentException(
                "destination must be queue://name, topic://name or broker: destination=" + text);
    }

    /** Whether it ends with the connection that has made it. */
    public boolean isTemporary() {
        return name.startsWith(Protocol.TEMPORARY_PREFIX);
    }

    @Override
    public String toString() {
        return switch (kind) {
            case QUEUE -> QUEUE_SCHEME + name;
            case TOPIC -> TOPIC_SCHEME + name;
            case BROKER -> "broker";
        };
    }
}
