package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * The subscriptions that receive the messages of one name: those of its topic, and those of each wildcard that matches.
 * It refers to their sets instead of copying them, and is valid until one of those changes. Event loop only.
 */
final class MatchingSubscriptions extends AbstractList<MessageQueue> implements RandomAccess {
    static final MatchingSubscriptions NONE = new MatchingSubscriptions(List.of());

    /** None of them is empty. */
    private final SubscriptionSet[] sets;

    /** For each set, the index in this list of its first subscription. */
    private final int[] starts;

    private int size;
    private int maxFanOut;
    private int durableCount;
    private boolean isSelective;
    private boolean hasWithheld;

    private MatchingSubscriptions(List<SubscriptionSet> found) {
        sets = found.toArray(new SubscriptionSet[0]);
        starts = new int[sets.length];
        for (int i = 0; i < sets.length; i++) {
            starts[i] = size;
            size += sets[i].queues().size();
            maxFanOut += sets[i].maxFanOut();
            durableCount += sets[i].durableCount();
            isSelective |= sets[i].isSelective();
            hasWithheld |= sets[i].hasWithheld();
        }
    }

    /** @param topic null if the name has none */
    static MatchingSubscriptions of(Topic topic, List<Topic> wildcards) {
        List<SubscriptionSet> found = new ArrayList<>();
        if (topic != null) {
            found.add(topic.own());
        }
        wildcards.forEach(wildcard -> found.add(wildcard.own()));
        found.removeIf(set -> set.queues().isEmpty());
        return found.isEmpty() ? NONE : new MatchingSubscriptions(found);
    }

    int setCount() {
        return sets.length;
    }

    /** The same subscriptions, in the list that is fastest to read. */
    List<MessageQueue> queues() {
        return sets.length == 1 ? sets[0].queues() : this;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public MessageQueue get(int index) {
        int found = Arrays.binarySearch(starts, Objects.checkIndex(index, size));
        int set = found >= 0 ? found : -found - 2;
        return sets[set].queues().get(index - starts[set]);
    }

    /**
     * The subscriptions whose filters admit a message.
     *
     * @param scratch holds the result if this {@link #isSelective}
     */
    List<MessageQueue> select(StoredMessage message, SendingConnectionIdentity sender, List<MessageQueue> scratch) {
        if (!isSelective) {
            return queues();
        }
        scratch.clear();
        for (SubscriptionSet set : sets) {
            set.select(message, sender, scratch);
        }
        return scratch;
    }

    /** The subscriptions that the indexes of their selectors cannot rule out for a message, in a new list. */
    List<MessageQueue> candidates(StoredMessage message) {
        List<MessageQueue> candidates = new ArrayList<>();
        for (SubscriptionSet set : sets) {
            candidates.addAll(set.candidates(message));
        }
        return candidates;
    }

    /** An upper bound of the number of subscriptions that admit one message. */
    int maxFanOut() {
        return maxFanOut;
    }

    int durableCount() {
        return durableCount;
    }

    /** Whether any subscription has a filter. */
    boolean isSelective() {
        return isSelective;
    }

    /** Whether any subscription is {@linkplain Topic#withhold withheld}. */
    boolean hasWithheld() {
        return hasWithheld;
    }
}
