package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.NamePattern;
import java.util.List;

/**
 * A topic and its own subscriptions. A topic whose name is a pattern, a <em>wildcard</em>, cannot be sent to; its
 * subscriptions receive the messages of all topics that it matches. Event loop only.
 */
public final class Topic {
    /** A message record lists all durable subscriptions that receive it, and has room for slightly more than this. */
    static final int MAX_SUBSCRIPTIONS = 60_000;

    /** A topic with more matching wildcards searches them for each use, so that its own size stays constant. */
    private static final int MAX_CACHED_SETS = 32;

    private final int number;
    private final String name;
    private final boolean isPattern;
    private final WildcardIndex wildcards;
    private final SubscriptionSet own = new SubscriptionSet();

    /** Null unless it is cached. */
    private MatchingSubscriptions matching;

    private long matchingVersion;
    private long publishedCount;
    private long subscribedCount;

    /** The range of the numbers of its messages that subscriptions may still have; empty if the last is 0. */
    private long firstQueuedNumber;

    private long lastQueuedNumber;

    /** @param wildcards those that may match it */
    Topic(int number, String name, WildcardIndex wildcards) {
        this.number = number;
        this.name = name;
        this.isPattern = NamePattern.isPattern(name);
        this.wildcards = wildcards;
    }

    public int number() {
        return number;
    }

    public String name() {
        return name;
    }

    public boolean isPattern() {
        return isPattern;
    }

    public void add(MessageQueue subscription, SubscriptionFilter filter) {
        subscribedCount++;
        change(() -> own.add(subscription, filter));
    }

    public void remove(MessageQueue subscription) {
        change(() -> own.remove(subscription));
    }

    /**
     * Stops routing messages to a subscription until {@link #admit}.
     *
     * @return the filter to restore then
     */
    public SubscriptionFilter withhold(MessageQueue subscription) {
        SubscriptionFilter filter = own.filterOf(subscription);
        change(() -> own.replaceFilter(subscription, SubscriptionFilter.LATER));
        return filter;
    }

    /** Resumes routing live messages to a subscription. */
    public void admit(MessageQueue subscription, SubscriptionFilter filter) {
        change(() -> own.replaceFilter(subscription, filter));
    }

    private void change(Runnable change) {
        int durableCount = own.durableCount();
        change.run();
        matching = null;
        if (isPattern) {
            wildcards.onChanged(own.durableCount() - durableCount);
        }
    }

    SubscriptionSet own() {
        return own;
    }

    /** A live view of the direct subscriptions, without wildcard subscriptions. */
    public List<MessageQueue> ownSubscriptions() {
        return own.queues();
    }

    /** The wildcards that match this topic; none if it is one itself. */
    public List<Topic> wildcards() {
        return isPattern ? List.of() : wildcards.matching(name);
    }

    MatchingSubscriptions matching() {
        if (matching != null && matchingVersion == wildcards.version()) {
            return matching;
        }
        MatchingSubscriptions found = MatchingSubscriptions.of(this, wildcards());
        matching = found.setCount() <= MAX_CACHED_SETS ? found : null;
        matchingVersion = wildcards.version();
        return found;
    }

    /**
     * All subscriptions that receive the topic's messages, including wildcard subscriptions. Valid until a subscription
     * is added or removed.
     */
    public List<MessageQueue> subscriptions() {
        return matching().queues();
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

    /** Notes that subscriptions may have messages of this topic with numbers in an inclusive range. */
    public void onQueued(long firstNumber, long lastNumber) {
        firstQueuedNumber = lastQueuedNumber == 0 ? firstNumber : Math.min(firstQueuedNumber, firstNumber);
        lastQueuedNumber = Math.max(lastQueuedNumber, lastNumber);
    }

    /** Whether a wildcard subscription may still have one of its messages. If not, it forgets their numbers. */
    public boolean mayHaveQueuedMessages(WildcardBacklogs backlogs) {
        if (lastQueuedNumber != 0 && !backlogs.mayHold(wildcards(), firstQueuedNumber, lastQueuedNumber)) {
            lastQueuedNumber = 0;
        }
        return lastQueuedNumber != 0;
    }
}
