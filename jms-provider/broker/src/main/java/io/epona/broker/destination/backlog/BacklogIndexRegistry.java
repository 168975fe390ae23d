package io.epona.broker.destination.backlog;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.MessageAges;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueObserverView;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.NamePattern;
import io.epona.protocol.Protocol;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Creates a {@link BacklogIndex} for each queue whose settings need one, and lists the indexes that have work. Other
 * queues have no overhead. Event loop only.
 */
public final class BacklogIndexRegistry {
    private final DestinationPolicyResolver policies;
    private final MessageAges ages;
    private final Queue<BacklogIndex> toCatchUp = new ArrayDeque<>();
    private final Queue<DestinationBacklog> toTrim = new ArrayDeque<>();
    /** The topics with rules that have had messages since the last pass over the indexes. */
    private Set<String> publishedTopics = new HashSet<>();
    /** Null during recovery and on a follower, where messages are removed only by replaying the journal. */
    private BacklogIndex.BacklogMessageSource source;

    public BacklogIndexRegistry(DestinationPolicyResolver policies, MessageAges ages) {
        this.ages = ages;
        this.policies = policies;
    }

    /** The heap that the queues of a destination need for new indexes if it is given these limits. */
    public static long newIndexBytes(List<MessageQueue> queues, DestinationLimits limits) {
        BacklogEvictionRules rules = new BacklogEvictionRules(limits, "");
        return queues.stream()
                .filter(queue -> BacklogIndex.of(queue) == null
                        && (isWildcard(queue.fullName()) ? rules.isAny() : rules.isOrdered()))
                .mapToLong(BacklogIndex::uncoveredBytes)
                .sum();
    }

    /**
     * The most heap that the indexes of these queues take if one of their destinations gets a last-value key. A
     * wildcard subscription then sorts all its messages by topic at once.
     */
    public static long newLastValueBytes(List<MessageQueue> queues, int topicCount) {
        long bytes = 0;
        for (MessageQueue queue : queues) {
            BacklogIndex index = BacklogIndex.of(queue);
            bytes += ObjectSizeEstimates.LAST_VALUE_KEY * queue.messageCount();
            if (isWildcard(queue.fullName()) && index != null && !index.isKeyed()) {
                bytes += DestinationBacklog.EMPTY_BYTES * Math.min(queue.messageCount(), topicCount);
            }
        }
        return bytes;
    }

    /** Called before messages are added to the subscriptions of a topic with limits or last values. */
    public void onPublished(String topic) {
        if (source != null && hasLastValues(true)) {
            publishedTopics.add(topic);
        }
    }

    /** Called when the indexes have scanned their new messages. */
    public void onScanned() {
        if (!publishedTopics.isEmpty()) {
            publishedTopics = new HashSet<>();
        }
    }

    Set<String> publishedTopics() {
        return publishedTopics;
    }

    boolean hasLastValues(boolean isTopic) {
        return policies.hasLastValues(isTopic);
    }

    private static boolean isWildcard(QueueName name) {
        return name.isTopic() && NamePattern.isPattern(name.destination());
    }

    MessageAges ages() {
        return ages;
    }

    /**
     * After recovery, indexes the existing queues and starts tracking new queues and property changes.
     *
     * @param queuesOf maps a destination's name, and whether it is a queue, to the queues that receive its messages
     */
    public void begin(
            Iterable<MessageQueue> queues,
            BiFunction<String, Boolean, List<MessageQueue>> queuesOf,
            BacklogIndex.BacklogMessageSource newSource) {
        source = newSource;
        queues.forEach(this::index);
        policies.onChange(
                name -> queuesOf.apply(name.destination(), !name.isTopic()).forEach(queue -> update(queue, name)));
    }

    BacklogIndex.BacklogMessageSource source() {
        return source;
    }

    BacklogEvictionRules rules(String name, boolean isTopic) {
        return new BacklogEvictionRules(
                policies.limits(name, isTopic),
                policies.properties(name, isTopic).lastValueKey());
    }

    /** Called when the properties of a destination that feeds this queue have changed. */
    private void update(MessageQueue queue, QueueName changed) {
        if (isWildcard(changed)) {
            return;
        }
        BacklogIndex index = BacklogIndex.of(queue);
        DestinationBacklog backlog = index == null ? null : index.backlog(changed.destination());
        BacklogEvictionRules applied = backlog == null ? BacklogEvictionRules.NONE : backlog.rules();
        if (!applied.equals(rules(changed.destination(), changed.isTopic()))) {
            index(queue);
        }
    }

    /** Rebuilds a queue's index, or removes it if none is needed. */
    public void index(MessageQueue queue) {
        QueueName name = queue.fullName();
        if (source == null || name.destination().startsWith(Protocol.TEMPORARY_PREFIX)) {
            return;
        }
        BacklogEvictionRules rules = null;
        boolean isKeyed;
        boolean isNeeded;
        SortThreshold threshold = SortThreshold.NONE;
        if (isWildcard(name)) {
            isKeyed = policies.hasKeyedTopic(name.destination());
            isNeeded = isKeyed || policies.mayHaveLimits(name.destination());
            if (!isKeyed && !policies.hasLimitedTopic(name.destination())) {
                threshold = SortThreshold.below(policies.ruleLimits(name.destination()));
            }
        } else {
            // For the other limits the queue's own counters are enough.
            rules = rules(name.destination(), name.isTopic());
            isKeyed = rules.isKeyed();
            isNeeded = isKeyed || rules.isOrdered();
        }
        BacklogIndex former = BacklogIndex.of(queue);
        if (isNeeded || former != null && former.hasReplaced()) {
            new BacklogIndex(this, queue, rules, isKeyed, threshold);
        } else {
            QueueObserverView.release(queue);
        }
    }

    void awaitCatchUp(BacklogIndex index) {
        toCatchUp.add(index);
    }

    /** Schedules a check of the backlog's limits for the end of the duty cycle. */
    public void awaitTrim(DestinationBacklog backlog) {
        if (backlog.awaitTrim()) {
            toTrim.add(backlog);
        }
    }

    /** The {@linkplain BacklogIndex#isPending pending} indexes. The caller drains this queue. */
    public Queue<BacklogIndex> toCatchUp() {
        return toCatchUp;
    }

    /**
     * The backlogs that may exceed their limits. The caller drains this queue and calls
     * {@link DestinationBacklog#endTrim}.
     */
    public Queue<DestinationBacklog> toTrim() {
        return toTrim;
    }
}
