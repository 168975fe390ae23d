package io.epona.broker.users;

import io.epona.protocol.Protocol;

/**
 * The object of a permission: a queue, a topic, or the whole broker.
 *
 * @param name the queue or topic name, which may be a topic wildcard; empty for the broker
 */
public record PermissionScope(Kind kind, String name) {
    /** The scope of operations that concern no single destination, such as administering XA branches. */
    public static final PermissionScope BROKER = new PermissionScope(Kind.BROKER, "");

    private static final String QUEUE_SCHEME = "queue://";
    private static final String TOPIC_SCHEME = "topic://";

    /** The kind of scope. */
    public enum Kind {
        /** A queue. */
        QUEUE,
        /** A topic. */
        TOPIC,
        /** The broker. */
        BROKER
    }

    /** Returns the scope of a queue. */
    public static PermissionScope queue(String name) {
        return new PermissionScope(Kind.QUEUE, name);
    }

    /** Returns the scope of a topic or topic wildcard. */
    public static PermissionScope topic(String name) {
        return new PermissionScope(Kind.TOPIC, name);
    }

    /**
     * Reads {@code queue://name}, {@code topic://name} or {@code broker}.
     *
     * @throws IllegalArgumentException if it is none of these
     */
    public static PermissionScope parse(String text) {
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

    /** Whether this is a temporary destination. */
    public boolean isTemporary() {
        return name.startsWith(Protocol.TEMPORARY_PREFIX);
    }

    /** Returns the permission to read this destination's messages. */
    public Permission readPermission() {
        return kind == Kind.TOPIC ? Permission.RECEIVE : Permission.BROWSE;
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
