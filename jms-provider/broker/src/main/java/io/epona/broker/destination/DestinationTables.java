package io.epona.broker.destination;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.pattern.NameTable;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.producer.DuplicateIdStore;
import java.util.function.Consumer;

/**
 * Adds queues, topics and durable subscriptions to the tables in memory, and removes them. It checks no rule, writes no
 * record and calls no listener. Recovery applies the journal's records here, and {@link DestinationRegistry} applies
 * the changes that it journals, so both arrive at the same state. Event loop only.
 */
public final class DestinationTables {
    private static final int NO_NUMBER = 0;

    private final Consumer<MessageQueue> onWork;
    private final DeadlineHeap<QueueEntryChunk> deadlines;
    private final QueueMemory queueMemory;
    private final DestinationPolicyResolver policies;
    private final SendDestinationRegistry sendDestinations;
    final NameTable<MessageQueue> queues = new NameTable<>();
    final TopicRegistry topics = new TopicRegistry();
    final DurableSubscriptionTable subscriptions = new DurableSubscriptionTable();
    final DestinationNumbers numbers = new DestinationNumbers();
    final DuplicateIdStore duplicateIds = new DuplicateIdStore();
    final DestinationRecordWriter records;

    DestinationTables(
            Consumer<MessageQueue> onWork,
            DeadlineHeap<QueueEntryChunk> deadlines,
            QueueMemory queueMemory,
            DestinationPolicyResolver policies,
            SendDestinationRegistry sendDestinations) {
        this.onWork = onWork;
        this.deadlines = deadlines;
        this.queueMemory = queueMemory;
        this.policies = policies;
        this.sendDestinations = sendDestinations;
        this.records = new DestinationRecordWriter(policies, queues, numbers, topics, subscriptions);
    }

    /** Adds a queue or, if it is already known, updates the position of its creation record. */
    public MessageQueue addQueue(int number, String name, long position) {
        registerNumber(number, position);
        MessageQueue known = numbers.queue(number);
        if (known != null) {
            return known;
        }
        MessageQueue queue = newQueue(number, QueueName.ofQueue(name));
        queues.put(name, queue);
        policies.routes().onQueueChanged(name);
        numbers.add(queue);
        return queue;
    }

    public Topic addTopic(int number, String name, long position) {
        registerNumber(number, position);
        Topic known = numbers.topic(number);
        if (known != null) {
            return known;
        }
        Topic topic = topics.add(number, name);
        numbers.add(topic);
        return topic;
    }

    public DurableSubscription addSubscription(
            int number, SubscriptionKey key, SubscriptionDefinition definition, long position) {
        registerNumber(number, position);
        DurableSubscription known = subscriptions.get(key);
        if (known != null && known.queue().number() == number) {
            return known;
        }
        QueueName name = QueueName.ofSubscription(definition.topic().name(), key.clientId(), key.name());
        MessageQueue queue = newQueue(number, name);
        DurableSubscription subscription = new DurableSubscription(key, definition, queue);
        subscriptions.add(subscription);
        numbers.add(queue);
        return subscription;
    }

    private void registerNumber(int number, long position) {
        resumeAfter(number);
        records.setPosition(number, position);
    }

    /** Ensures that new queues, topics and subscriptions get greater numbers than this one. */
    public void resumeAfter(int number) {
        numbers.resumeAfter(number);
    }

    public void setOrigin(int number, DestinationOrigin origin) {
        records.setOrigin(number, origin);
    }

    /**
     * Restores a destination's properties. Those of a destination that is not known yet are skipped: compaction has
     * copied its creation record to a later position, followed by its properties.
     */
    public void setProperties(int number, DestinationProperties properties) {
        MessageQueue queue = numbers.queue(number);
        Topic topic = numbers.topic(number);
        if (queue != null) {
            policies.set(queue.name(), false, properties);
        } else if (topic != null) {
            policies.set(topic.name(), true, properties);
        }
    }

    public void removeDestination(int number) {
        // Forget the duplicate ids even if the destination is unknown: compaction may have dropped its creation record
        // before the records of its ids.
        duplicateIds.forget(number);
        MessageQueue queue = numbers.queue(number);
        Topic topic = numbers.topic(number);
        if (queue != null) {
            remove(queue);
        } else if (topic != null) {
            remove(topic);
        }
    }

    public void removeSubscription(int number) {
        DurableSubscription subscription = subscription(number);
        if (subscription != null) {
            remove(subscription);
            subscription.queue().retire();
        }
    }

    void remove(MessageQueue queue) {
        if (queues.remove(queue.name(), queue)) {
            policies.set(queue.name(), false, DestinationProperties.NONE);
            policies.routes().onQueueChanged(queue.name());
        }
        sendDestinations.remove(queue.name(), true);
        numbers.remove(queue.number());
        records.forget(queue.number());
        duplicateIds.forget(queue.number());
        queue.retire();
    }

    void remove(Topic topic) {
        topics.remove(topic);
        policies.set(topic.name(), true, DestinationProperties.NONE);
        sendDestinations.remove(topic.name(), false);
        numbers.remove(topic.number());
        records.forget(topic.number());
        duplicateIds.forget(topic.number());
    }

    void remove(DurableSubscription subscription) {
        subscriptions.remove(subscription);
        numbers.remove(subscription.queue().number());
        records.forget(subscription.queue().number());
    }

    MessageQueue newVolatileQueue(QueueName name) {
        return newQueue(NO_NUMBER, name);
    }

    private MessageQueue newQueue(int number, QueueName name) {
        MessageQueue queue = new MessageQueue(number, name, number != NO_NUMBER, onWork, deadlines, queueMemory);
        sendDestinations.backlogs().index(queue);
        return queue;
    }

    /** The durable subscription with this number, or null. */
    DurableSubscription subscription(int number) {
        MessageQueue queue = numbers.queue(number);
        return queue == null ? null : subscriptions.of(queue);
    }
}
