package io.epona.broker.destination;

import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.ObservedQueue;
import io.epona.broker.queue.QueueName;
import io.epona.broker.settings.NamePattern;
import io.epona.protocol.Protocol;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BiFunction;

/**
 * Gives a {@link BacklogIndex} to each queue whose settings need one, and lists those that have work. Other queues pay nothing.
 * Event loop only.
 */
public final class Backlogs {
    private final Policies policies;
    private final Queue<BacklogIndex> toCatchUp = new ArrayDeque<>();
    private final Queue<Backlog> toTrim = new ArrayDeque<>();
    /** Null during recovery and on a follower, which remove nothing of their own accord. */
    private BacklogIndex.Source source;

    Backlogs(Policies policies) {
        this.policies = policies;
    }

    /**
     * Recovery is over: indexes the queues that exist, and from now on follows new queues and changes of properties.
     *
     * @param queuesOf by the name of a destination and whether it is a queue, the queues that get its messages
     */
    public void begin(
            Iterable<MessageQueue> queues,
            BiFunction<String, Boolean, List<MessageQueue>> queuesOf,
            BacklogIndex.Source newSource) {
        source = newSource;
        queues.forEach(this::index);
        policies.onChange(
                name -> queuesOf.apply(name.destination(), !name.isTopic()).forEach(queue -> update(queue, name)));
    }

    BacklogIndex.Source source() {
        return source;
    }

    BacklogRules rules(String name, boolean isTopic) {
        return new BacklogRules(
                policies.limits(name, isTopic),
                policies.properties(name, isTopic).lastValueKey());
    }

    /** The properties of a destination whose messages the queue gets have changed. */
    private void update(MessageQueue queue, QueueName changed) {
        if (changed.isTopic() && NamePattern.isPattern(changed.destination())) {
            return;
        }
        BacklogIndex index = BacklogIndex.of(queue);
        Backlog backlog = index == null ? null : index.backlog(changed.destination());
        BacklogRules applied = backlog == null ? BacklogRules.NONE : backlog.rules();
        if (!applied.equals(rules(changed.destination(), changed.isTopic()))) {
            index(queue);
        }
    }

    /** Gives a queue a new index, or none if it needs none. */
    public void index(MessageQueue queue) {
        QueueName name = queue.fullName();
        if (source == null || name.destination().startsWith(Protocol.TEMPORARY_PREFIX)) {
            return;
        }
        BacklogRules rules = null;
        boolean isKeyed;
        boolean isNeeded;
        if (name.isTopic() && NamePattern.isPattern(name.destination())) {
            NamePattern pattern = NamePattern.of(name.destination());
            isKeyed = policies.topicsWithProperties(pattern)
                    .anyMatch(topic -> rules(topic, true).isKeyed());
            isNeeded = isKeyed || policies.mayHaveLimits(pattern);
        } else {
            // For the other limits the queue's own counters are enough.
            rules = rules(name.destination(), name.isTopic());
            isKeyed = rules.isKeyed();
            isNeeded = isKeyed || rules.isOrdered();
        }
        BacklogIndex former = BacklogIndex.of(queue);
        if (isNeeded || former != null && former.hasReplaced()) {
            new BacklogIndex(this, queue, rules, isKeyed);
        } else {
            ObservedQueue.release(queue);
        }
    }

    void awaitCatchUp(BacklogIndex index) {
        toCatchUp.add(index);
    }

    /** Has the limits of a backlog checked at the end of the duty cycle. */
    public void awaitTrim(Backlog backlog) {
        if (backlog.awaitTrim()) {
            toTrim.add(backlog);
        }
    }

    /** The indexes that are {@linkplain BacklogIndex#isPending pending}, for the caller to take from. */
    public Queue<BacklogIndex> toCatchUp() {
        return toCatchUp;
    }

    /** The backlogs that may be over their limits, for the caller to take from; it calls {@link Backlog#endTrim}. */
    public Queue<Backlog> toTrim() {
        return toTrim;
    }
}
