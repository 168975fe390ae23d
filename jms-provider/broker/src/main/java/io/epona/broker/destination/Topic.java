package io.epona.broker.destination;

import io.epona.broker.message.match.SelectorIndex;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A topic and its subscriptions. A topic with a wildcard name cannot be sent to. Its subscriptions are added to every
 * matching topic, so a send pays nothing for wildcards that do not match.
 */
public final class Topic {
    /** A message record lists all durable subscriptions that receive it, and has room for slightly more than this. */
    static final int MAX_SUBSCRIPTIONS = 60_000;

    /** A wildcard subscription may join very many topics, so a few of them do not justify an index in each. */
    private static final int MIN_INDEXED_WILDCARDS = 16;

    private final int number;
    private final String name;
    /** Null unless the name is a wildcard pattern. */
    private final NamePattern pattern;

    private final List<MessageQueue> subscriptions = new ArrayList<>();
    /** Direct subscriptions, without wildcard subscriptions. */
    private final List<MessageQueue> own = new ArrayList<>(1);

    private final Map<MessageQueue, SubscriptionFilter> admissions = new IdentityHashMap<>();
    /** The topics that this wildcard matches; empty for a plain topic. */
    private final Set<Topic> matching;

    /** The index of all subscriptions. Null until several have filters. */
    private SelectorIndex<MessageQueue> index;

    private long publishedCount;
    private int subscribedCount;
    private int withheldCount;

    Topic(int number, String name) {
        this.number = number;
        this.name = name;
        this.pattern = NamePattern.isPattern(name) ? NamePattern.of(name) : null;
        this.matching = pattern == null ? Set.of() : new LinkedHashSet<>();
    }

    public int number() {
        return number;
    }

    public String name() {
        return name;
    }

    public boolean isPattern() {
        return pattern != null;
    }

    /** Whether this is a wildcard that matches the name. */
    boolean matches(String other) {
        return pattern != null && pattern.matches(other);
    }

    /** Adds this wildcard's subscriptions to another topic if it matches. */
    void extendTo(Topic other) {
        if (matches(other.name)) {
            matching.add(other);
            subscriptions.forEach(subscription ->
                    other.join(subscription, admissions.getOrDefault(subscription, SubscriptionFilter.ALL)));
        }
    }

    /** Called when another topic is deleted. */
    void leave(Topic other) {
        matching.remove(other);
    }

    public void add(MessageQueue subscription, SubscriptionFilter filter) {
        own.add(subscription);
        subscribedCount++;
        join(subscription, filter);
        matching.forEach(topic -> topic.join(subscription, filter));
    }

    private void join(MessageQueue subscription, SubscriptionFilter filter) {
        subscriptions.add(subscription);
        if (!filter.isAll()) {
            admissions.put(subscription, filter);
        }
        if (index != null) {
            index.add(subscription, keysOf(subscription));
        } else if (!isPattern() && admissions.size() >= (own.isEmpty() ? MIN_INDEXED_WILDCARDS : 2)) {
            index = new SelectorIndex<>();
            subscriptions.forEach(each -> index.add(each, keysOf(each)));
        }
    }

    private int[] keysOf(MessageQueue subscription) {
        SubscriptionFilter filter = admissions.getOrDefault(subscription, SubscriptionFilter.ALL);
        return index.chooseKeys(filter.selector());
    }

    /**
     * The subscriptions whose filters may admit a message, in the order of {@link #subscriptions}. Valid until the next
     * call.
     */
    List<MessageQueue> candidates(StoredMessage message) {
        boolean hasKeys = index != null
                && index.fieldCount() > 0
                && index.messageKeys().read(message.buffer(), message.offset(), message.length());
        return hasKeys ? index.candidates() : subscriptions;
    }

    int maxFanOut() {
        return index == null ? subscriptions.size() : index.maxMatches();
    }

    long indexBytes() {
        return index == null ? 0 : index.heapBytes();
    }

    /**
     * Stops routing messages to a subscription until {@link #admit}.
     *
     * @return the filter to restore then
     */
    public SubscriptionFilter withhold(MessageQueue subscription) {
        SubscriptionFilter filter = admissions.getOrDefault(subscription, SubscriptionFilter.ALL);
        admissions.put(subscription, SubscriptionFilter.LATER);
        withheldCount += filter == SubscriptionFilter.LATER ? 0 : 1;
        return filter;
    }

    boolean hasWithheld() {
        return withheldCount > 0;
    }

    private void removeAdmission(MessageQueue subscription) {
        withheldCount -= admissions.remove(subscription) == SubscriptionFilter.LATER ? 1 : 0;
    }

    /** Resumes routing live messages to a subscription. */
    public void admit(MessageQueue subscription, SubscriptionFilter filter) {
        removeAdmission(subscription);
        if (!filter.isAll()) {
            admissions.put(subscription, filter);
        }
        if (index != null) {
            index.replace(subscription, keysOf(subscription));
        }
    }

    public void remove(MessageQueue subscription) {
        own.remove(subscription);
        detach(subscription);
        matching.forEach(topic -> topic.detach(subscription));
    }

    private void detach(MessageQueue subscription) {
        subscriptions.remove(subscription);
        removeAdmission(subscription);
        if (admissions.isEmpty()) {
            index = null;
        } else if (index != null) {
            index.remove(subscription);
        }
    }

    /** Whether this wildcard and another may match the same name. */
    boolean overlaps(Topic other) {
        return pattern.overlaps(other.name);
    }

    /** Whether this topic, or a topic that this wildcard matches, has the maximum number of durable subscriptions. */
    boolean isFull() {
        return subscriptions.size() >= MAX_SUBSCRIPTIONS
                        && subscriptions.stream()
                                        .filter(MessageQueue::isDurable)
                                        .count()
                                >= MAX_SUBSCRIPTIONS
                || matching.stream().anyMatch(Topic::isFull);
    }

    /** Direct subscriptions, without wildcard subscriptions. */
    public List<MessageQueue> ownSubscriptions() {
        return own;
    }

    void onPublished(long count) {
        publishedCount += count;
    }

    /** The number of messages sent since the broker started. */
    public long publishedCount() {
        return publishedCount;
    }

    /** A counter that advances with each message and each new direct subscription. */
    public long activity() {
        return publishedCount + subscribedCount;
    }

    /** All subscriptions that receive the topic's messages, including wildcard subscriptions. */
    public List<MessageQueue> subscriptions() {
        return subscriptions;
    }

    Map<MessageQueue, SubscriptionFilter> admissions() {
        return admissions;
    }
}
