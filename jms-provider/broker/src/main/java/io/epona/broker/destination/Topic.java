package io.epona.broker.destination;

import io.epona.broker.queue.MessageQueue;
import io.epona.broker.settings.NamePattern;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * A topic: a name with subscriptions, some of which get some of the messages only. If the name is a pattern, nothing is sent
 * to it: its subscriptions are those of all topics that match, too, so that sending costs nothing for patterns that do not.
 */
public final class Topic {
    /** The record of a message names all durable subscriptions that get it, and has room for a few more. */
    static final int MAX_SUBSCRIPTIONS = 60_000;

    private final int number;
    private final String name;
    /** Null if the name stands for itself. */
    private final NamePattern pattern;

    private final List<MessageQueue> subscriptions = new ArrayList<>();
    /** Those to this name itself, and not to patterns. */
    private final List<MessageQueue> own = new ArrayList<>(1);

    private final Map<MessageQueue, Admission> admissions = new IdentityHashMap<>();
    /** The topics that match, of a pattern; none of a plain name. */
    private final List<Topic> matching = new ArrayList<>();

    private long publishedCount;

    Topic(int number, String name) {
        this.number = number;
        this.name = name;
        this.pattern = NamePattern.isPattern(name) ? NamePattern.of(name) : null;
    }

    int number() {
        return number;
    }

    public String name() {
        return name;
    }

    public boolean isPattern() {
        return pattern != null;
    }

    /** Whether this is a pattern that stands for a name. */
    boolean matches(String other) {
        return pattern != null && pattern.matches(other);
    }

    /** Lets the subscriptions to this pattern be those of another topic, too, if that matches. */
    void spreadTo(Topic other) {
        if (matches(other.name)) {
            matching.add(other);
            subscriptions.forEach(
                    subscription -> other.join(subscription, admissions.getOrDefault(subscription, Admission.ALL)));
        }
    }

    /** Another topic is gone. */
    void leave(Topic other) {
        matching.remove(other);
    }

    public void add(MessageQueue subscription, Admission admission) {
        own.add(subscription);
        join(subscription, admission);
        matching.forEach(topic -> topic.join(subscription, admission));
    }

    private void join(MessageQueue subscription, Admission admission) {
        subscriptions.add(subscription);
        if (!admission.isAll()) {
            admissions.put(subscription, admission);
        }
    }

    /**
     * Keeps messages from a subscription until {@link #admit}.
     *
     * @return which ones it is to get then
     */
    public Admission withhold(MessageQueue subscription) {
        Admission admission = admissions.getOrDefault(subscription, Admission.ALL);
        admissions.put(subscription, Admission.LATER);
        return admission;
    }

    /** From now on a subscription gets messages as they come. */
    public void admit(MessageQueue subscription, Admission admission) {
        admissions.remove(subscription);
        if (!admission.isAll()) {
            admissions.put(subscription, admission);
        }
    }

    public void remove(MessageQueue subscription) {
        own.remove(subscription);
        lose(subscription);
        matching.forEach(topic -> topic.lose(subscription));
    }

    private void lose(MessageQueue subscription) {
        subscriptions.remove(subscription);
        admissions.remove(subscription);
    }

    /** Whether this pattern and another one may stand for the same name. */
    boolean overlaps(Topic other) {
        return pattern.overlaps(other.name);
    }

    /** Whether it or, if it is a pattern, a topic that it stands for has as many durable subscriptions as it may. */
    boolean isFull() {
        return subscriptions.size() >= MAX_SUBSCRIPTIONS
                        && subscriptions.stream()
                                        .filter(MessageQueue::isDurable)
                                        .count()
                                >= MAX_SUBSCRIPTIONS
                || matching.stream().anyMatch(Topic::isFull);
    }

    /** Those to this name itself, and not to patterns. */
    public List<MessageQueue> ownSubscriptions() {
        return own;
    }

    void onPublished(long count) {
        publishedCount += count;
    }

    /** How many messages have been sent to it since the broker's start. */
    public long publishedCount() {
        return publishedCount;
    }

    /** All subscriptions that get messages of the topic, those to patterns included. */
    public List<MessageQueue> subscriptions() {
        return subscriptions;
    }

    Map<MessageQueue, Admission> admissions() {
        return admissions;
    }
}
