package io.epona.jms.admin;

import java.time.Instant;
import java.util.Objects;

/**
 * A time range of a queue's or topic's history, and the queue to replay it into.
 *
 * @param isOfQueue true if the source is a queue, false for a topic
 * @param source the name of the queue or topic that received the messages
 * @param from the start of the range, inclusive
 * @param to the end of the range, exclusive; null for the time at which the replay starts
 * @param selector a message selector, empty for all
 * @param target the name of the queue to replay into, which must exist
 */
public record Replay(boolean isOfQueue, String source, Instant from, Instant to, String selector, String target) {
    /** Checks that no required component is null. */
    public Replay {
        Objects.requireNonNull(source, "source");
        Objects.requireNonNull(from, "from");
        Objects.requireNonNull(selector, "selector");
        Objects.requireNonNull(target, "target");
    }

    /** Replays all messages that a queue has received since a time, into the same queue. */
    public static Replay ofQueue(String queue, Instant from) {
        return new Replay(true, queue, from, null, "", queue);
    }

    /** Replays all messages that a topic has received since a time, into the target queue. */
    public static Replay ofTopic(String topic, Instant from, String target) {
        return new Replay(false, topic, from, null, "", target);
    }

    /** Returns a copy with this exclusive end time. */
    public Replay until(Instant newTo) {
        return new Replay(isOfQueue, source, from, newTo, selector, target);
    }

    /** Returns a copy with this message selector. */
    public Replay selecting(String newSelector) {
        return new Replay(isOfQueue, source, from, to, newSelector, target);
    }

    /** Returns a copy with this target queue. */
    public Replay into(String newTarget) {
        return new Replay(isOfQueue, source, from, to, selector, newTarget);
    }
}
