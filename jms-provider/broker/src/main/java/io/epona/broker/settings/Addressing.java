package io.epona.broker.settings;

import java.util.Objects;

/**
 * How the addresses of AMQP and STOMP clients are interpreted.
 *
 * @param kind what a name means if the client does not say whether it is a queue or a topic
 * @param foreignSyntax what happens if the name, or a property of a message, has a special meaning in another broker
 */
public record Addressing(Kind kind, ForeignSyntax foreignSyntax) {
    /** The kind is that of the existing destination, and another broker's syntax is rejected. */
    public static final Addressing DEFAULT = new Addressing(Kind.AUTO, ForeignSyntax.REJECT);

    /** The meanings of a name without a kind. */
    public enum Kind {
        /** An existing queue, else an existing topic, else a new queue. */
        AUTO,
        /** The queue. */
        QUEUE,
        /** The topic. */
        TOPIC
    }

    /** The responses to a name in another broker's syntax. */
    public enum ForeignSyntax {
        /** The name is taken literally, and the broker logs a warning. */
        WARN,
        /** The client gets an error. */
        REJECT,
        /** The name is taken literally. */
        ALLOW
    }

    /** Rejects null. */
    public Addressing {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(foreignSyntax, "foreignSyntax");
    }
}
