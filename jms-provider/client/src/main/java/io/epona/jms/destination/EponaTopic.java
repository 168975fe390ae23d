package io.epona.jms.destination;

import io.epona.protocol.Wildcards;
import io.epona.protocol.text.StartPosition;
import jakarta.jms.Topic;

/** A topic, known by its name. Immutable, safe for use by any thread. */
public sealed class EponaTopic extends EponaDestination implements Topic permits EponaTemporaryTopic {
    private static final long serialVersionUID = 1L;

    private final boolean isPattern;
    /**
     * The start position of new subscriptions, in the syntax of {@link StartPosition#parse}; null for the current end.
     */
    private final String from;

    /**
     * Creates a topic. The name may carry a start position: subscriptions to {@code prices?from=-2h} start two hours
     * ago.
     *
     * @throws IllegalArgumentException if the name (see {@link EponaDestination}) or the option is invalid
     */
    public EponaTopic(String name) {
        this(TopicNameWithStartPosition.of(name));
    }

    private EponaTopic(TopicNameWithStartPosition text) {
        super(text.name());
        this.isPattern = Wildcards.isPattern(text.name());
        this.from = text.from();
    }

    /** Creates a topic with exactly this name, without parsing options. */
    public static EponaTopic named(String name) {
        return new EponaTopic(new TopicNameWithStartPosition(name, null));
    }

    /**
     * Returns this topic with a start position for new subscriptions.
     *
     * @param point {@code start}, {@code end}, a time such as {@code 2026-12-19T10:00:00Z}, an age such as {@code -2h},
     *     or a message id
     * @throws IllegalArgumentException if the position is invalid
     */
    public final EponaTopic from(String point) {
        StartPosition.parse(point);
        return new EponaTopic(new TopicNameWithStartPosition(name(), point));
    }

    /** The start position of new subscriptions. */
    public final StartPosition startPosition() {
        return from == null ? StartPosition.AT_END : StartPosition.parse(from);
    }

    @Override
    final String text() {
        return new TopicNameWithStartPosition(name(), from).toString();
    }

    @Override
    public final boolean isQueue() {
        return false;
    }

    /** Whether the name is a wildcard pattern, which can be subscribed to but not sent to. */
    public final boolean isPattern() {
        return isPattern;
    }

    @Override
    public final String getTopicName() {
        return name();
    }
}
