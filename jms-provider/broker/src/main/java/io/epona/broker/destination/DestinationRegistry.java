package io.epona.broker.destination;

import io.epona.broker.destination.policy.DeadLetterRoutes;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.pattern.NameTable;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.producer.DuplicateIdStore;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The registry of queues, topics and durable subscriptions: looks them up, creates and deletes them. Destinations are
 * created on first use unless auto-creation is disabled. Event loop only.
 */
public final class DestinationRegistry {
    private final JournalEffectWriter effects;
    private final Consumer<MessageQueue> onWork;
    private final QueueMemory queueMemory;
    private final DestinationPolicyResolver policies;
    private final SendDestinationRegistry sendDestinations;
    private final boolean isAutoCreated;
    private final DestinationTables tables;
    private final NameTable<MessageQueue> queues;
    private final TopicRegistry topics;
    private final DurableSubscriptionTable subscriptions;
    private final DestinationNumbers numbers;
    private final DestinationRecordWriter records;
    private final AddressResolver addresses = new AddressResolver(this);
    private final List<DestinationListener> listeners = new ArrayList<>();
    private final DuplicateIdStore duplicateIds;
    private final TemporaryDestinations temporaries =
            new TemporaryDestinations(name -> newVolatileQueue(QueueName.ofQueue(name)));

    /** @param isAutoCreated whether a missing queue or topic is created on first use */
    public DestinationRegistry(
            JournalEffectWriter effects,
            Consumer<MessageQueue> onWork,
            DeadlineHeap<QueueEntryChunk> deadlines,
            QueueMemory queueMemory,
            DestinationPolicyResolver policies,
            SendDestinationRegistry sendDestinations,
            boolean isAutoCreated) {
        this.effects = effects;
        this.isAutoCreated = isAutoCreated;
        this.onWork = onWork;
        this.queueMemory = queueMemory;
        this.policies = policies;
        this.sendDestinations = sendDestinations;
        this.tables = new DestinationTables(onWork, deadlines, queueMemory, policies, sendDestinations);
        this.queues = tables.queues;
        this.topics = tables.topics;
        this.subscriptions = tables.subscriptions;
        this.numbers = tables.numbers;
        this.duplicateIds = tables.duplicateIds;
        this.records = tables.records;
    }

    /** For recovery, which must not journal the changes that it applies. */
    public DestinationTables tables() {
        return tables;
    }

    /** Creates a queue that is not journaled, for a temporary destination or a non-durable subscription. */
    public MessageQueue newVolatileQueue(QueueName name) {
        return tables.newVolatileQueue(name);
    }

    /** The journal records of the destinations, for checkpoints and compaction. */
    public JournaledState records() {
        return records;
    }

    public DestinationCreators creators() {
        return records.creators();
    }

    public DuplicateIdStore duplicateIds() {
        return duplicateIds;
    }

    public AddressResolver addresses() {
        return addresses;
    }

    public void addListener(DestinationListener listener) {
        listeners.add(listener);
    }

    public DestinationPolicyResolver policies() {
        return policies;
    }

    public ShardMembership shards() {
        return policies.shards();
    }

    /** The queues, and the subscriptions of all kinds, except those of temporary destinations. */
    public Stream<MessageQueue> queuesAndSubscriptions() {
        return Stream.concat(
                queues.values().stream(), topics.all().stream().flatMap(topic -> topic.ownSubscriptions().stream()));
    }

    /** Changes the shard map, which may end a hold on delivery. */
    public void setShardMap(int shard, ShardMap map) {
        shards().set(shard, map, effects);
        if (shards().arriving() == null) {
            duplicateIds.clearUndecided(effects);
        }
        queuesAndSubscriptions().filter(queue -> queue.consumerCount() > 0).forEach(onWork);
    }

    public QueueMemory queueMemory() {
        return queueMemory;
    }

    public SendDestinationRegistry sendDestinations() {
        return sendDestinations;
    }

    public TemporaryDestinations temporaries() {
        return temporaries;
    }

    public MessageQueue queue(String name, DestinationAuthorizer authorizer) throws RequestRejectedException {
        if (TemporaryDestinations.isTemporary(name)) {
            return temporaries.require(name, true).queue();
        }
        MessageQueue queue = queues.get(name);
        if (queue == null) {
            checkCreation(name, true, authorizer);
        }
        return queue == null ? createQueue(name, DestinationOrigin.FIRST_USE, authorizer.creator()) : queue;
    }

    public Topic topic(String name, DestinationAuthorizer authorizer) throws RequestRejectedException {
        if (TemporaryDestinations.isTemporary(name)) {
            return temporaries.require(name, false).topic();
        }
        if (topics.get(name) == null) {
            // A wildcard only matches existing topics, so subscribing to it needs no creation check.
            DestinationNameValidator.check(name);
            if (!NamePattern.isPattern(name)) {
                checkCreation(name, false, authorizer);
            }
        }
        return createTopic(
                name,
                DestinationOrigin.FIRST_USE,
                NamePattern.isPattern(name) ? DestinationCreators.NONE : authorizer.creator());
    }

    /** Returns the topic, creating it if necessary even if auto-creation is disabled. */
    public Topic createTopic(String name) throws RequestRejectedException {
        return createTopic(name, DestinationOrigin.DECLARED, DestinationCreators.NONE);
    }

    /** The origin and the creator apply only if the topic is new. */
    public Topic createTopic(String name, DestinationOrigin origin, String creator) throws RequestRejectedException {
        Topic topic = topics.get(name);
        if (topic == null) {
            DestinationNameValidator.check(name);
            numbers.checkRoom();
            topic = tables.addTopic(lastNumber() + 1, name, 0);
            creators().set(topic.number(), creator);
            define(topic.number(), origin);
            onKindInDoubt(name);
        } else if (queues.get(name) != null) {
            // The caller may be about to subscribe.
            onKindInDoubt(name);
        }
        return topic;
    }

    /** Returns the dead-letter queue, creating it if necessary even if auto-creation is disabled. */
    public MessageQueue deadLetterQueue(String name) throws RequestRejectedException {
        DeadLetterRoutes.checkName(name);
        return createQueue(name);
    }

    /** Returns the queue, creating it if necessary even if auto-creation is disabled. */
    public MessageQueue createQueue(String name) throws RequestRejectedException {
        return createQueue(name, DestinationOrigin.DECLARED, DestinationCreators.NONE);
    }

    /** The origin and the creator apply only if the queue is new. */
    public MessageQueue createQueue(String name, DestinationOrigin origin, String creator)
            throws RequestRejectedException {
        MessageQueue queue = queues.get(name);
        if (queue == null) {
            DestinationNameValidator.check(name);
            numbers.checkRoom();
            queue = tables.addQueue(lastNumber() + 1, name, 0);
            creators().set(queue.number(), creator);
            define(queue.number(), origin);
            if (topics.get(name) != null) {
                onKindInDoubt(name);
            }
        }
        return queue;
    }

    public DestinationOrigin origin(int number) {
        return records.origin(number);
    }

    /** Changes the origin of a queue or topic, unless it is declared. */
    public void changeOrigin(int number, DestinationOrigin origin) {
        if (origin(number) != DestinationOrigin.DECLARED && origin(number) != origin) {
            define(number, origin);
        }
    }

    /** Makes a queue or topic count against another user's quota. */
    public void changeCreator(int number, String creator) {
        creators().set(number, creator);
        define(number, origin(number));
    }

    private void define(int number, DestinationOrigin origin) {
        records.setOrigin(number, origin);
        if (numbers.topic(number) != null) {
            records.record(numbers.topic(number), effects);
        } else {
            records.record(numbers.queue(number), effects);
        }
        listeners.forEach(listener -> listener.onDefined(number));
    }

    private void onKindInDoubt(String name) {
        listeners.forEach(listener -> listener.onKindInDoubt(name));
    }

    /** Whether clients may create destinations by using them. */
    public boolean isAutoCreated() {
        return isAutoCreated;
    }

    private void checkCreation(String name, boolean isQueue, DestinationAuthorizer authorizer)
            throws RequestRejectedException {
        checkAutoCreation(name, isQueue);
        authorizer.checkCreation(name, isQueue);
    }

    /** Rejects the use of a missing destination if its name is invalid or auto-creation is disabled. */
    public void checkAutoCreation(String name, boolean isQueue) throws RequestRejectedException {
        DestinationNameValidator.check(name);
        if (!isAutoCreated) {
            String kind = isQueue ? "queue" : "topic";
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "no such " + kind + ", and auto-creation is disabled: " + kind + "=" + name
                            + " setting=destinations.autoCreate");
        }
    }

    public SendDestination target(String name, boolean isQueue, DestinationAuthorizer authorizer)
            throws RequestRejectedException {
        if (TemporaryDestinations.isTemporary(name)) {
            return temporaries.require(name, isQueue).sendDestination();
        }
        SendDestination destination = sendDestinations.find(name, isQueue);
        if (destination == null) {
            DestinationNameValidator.checkNoWildcard(name, isQueue);
            destination = isQueue
                    ? sendDestinations.of(queue(name, authorizer))
                    : sendDestinations.of(topic(name, authorizer));
        }
        return destination;
    }

    /** The queue of this name, or the subscriptions to the topic of this name; empty if it does not exist. */
    public List<MessageQueue> queuesOf(String name, boolean isQueue) {
        if (TemporaryDestinations.isTemporary(name)) {
            OwnedTemporaryDestination temporary = temporaries.find(name, isQueue);
            return temporary == null ? List.of() : temporary.queues();
        }
        if (isQueue) {
            MessageQueue queue = queues.get(name);
            return queue == null ? List.of() : List.of(queue);
        }
        return topics.subscriptions(name);
    }

    /** Like {@link #queuesOf} for a topic that is not temporary, but may leave out those that reject a message. */
    public List<MessageQueue> candidatesOf(String topic, StoredMessage message) {
        return topics.candidates(topic, message);
    }

    /** The durable subscription, null if there is none. */
    public DurableSubscription subscription(SubscriptionKey key) {
        return subscriptions.get(key);
    }

    /**
     * The durable subscription with exactly this key. A request that may be resent must not guess the client id: once
     * it has deleted one subscription, it would find another.
     *
     * @param isVisible whether the error may name another subscription to this topic
     */
    public DurableSubscription requireSubscription(SubscriptionKey key, Predicate<Topic> isVisible)
            throws RequestRejectedException {
        return subscriptions.require(key, isVisible);
    }

    public DurableSubscription createSubscription(
            SubscriptionKey key, SubscriptionDefinition definition, String creator) throws RequestRejectedException {
        DestinationNameValidator.check(key.name());
        topics.checkRoom(definition.topic(), subscriptions.all().size());
        numbers.checkRoom();
        return addSubscription(key, definition, creator);
    }

    /** Atomically replaces a subscription with an empty one. No limit applies, since their number stays the same. */
    public void recreateSubscription(DurableSubscription subscription) {
        String creator = creators().of(subscription.queue().number());
        try (RecordGroup group = effects.openGroup()) {
            deleteSubscription(subscription);
            addSubscription(subscription.key(), subscription.definition(), creator);
            group.end();
        }
    }

    private DurableSubscription addSubscription(
            SubscriptionKey key, SubscriptionDefinition definition, String creator) {
        DurableSubscription subscription =
                tables.addSubscription(Math.incrementExact(lastNumber()), key, definition, 0);
        creators().set(subscription.queue().number(), creator);
        records.record(subscription, effects);
        return subscription;
    }

    public DestinationProperties properties(String name, boolean isTopic) {
        return policies.properties(name, isTopic);
    }

    public void setProperties(MessageQueue queue, DestinationProperties properties) {
        policies.set(queue.name(), false, properties);
        sendDestinations.applyPolicies(sendDestinations.of(queue));
        onPropertiesSet(queue);
        effects.propertiesSet(queue.number(), properties.values());
        duplicateIds.resize(
                queue.number(), policies.duplicateDetection(queue.name(), false).window(), effects);
        listeners.forEach(listener -> listener.onDefined(queue.number()));
        listeners.forEach(DestinationListener::onAllKindsInDoubt);
    }

    public void setProperties(Topic topic, DestinationProperties properties) {
        policies.set(topic.name(), true, properties);
        if (!topic.isPattern()) {
            sendDestinations.applyPolicies(sendDestinations.of(topic));
        }
        topic.ownSubscriptions().forEach(this::onPropertiesSet);
        effects.propertiesSet(topic.number(), properties.values());
        duplicateIds.resize(
                topic.number(), policies.duplicateDetection(topic.name(), true).window(), effects);
        listeners.forEach(listener -> listener.onDefined(topic.number()));
        listeners.forEach(DestinationListener::onAllKindsInDoubt);
    }

    private void onPropertiesSet(MessageQueue queue) {
        configureDispatch(queue);
        onWork.accept(queue);
    }

    /** Applies the settings that choose among the consumers of a queue or subscription. */
    public void configureDispatch(MessageQueue queue) {
        QueueName name = queue.fullName();
        queue.setExclusive(properties(name.destination(), name.isTopic()).isExclusive());
        queue.setStickyGroups(policies.hasStickyGroups(name));
    }

    public int lastNumber() {
        return numbers.last();
    }

    /** The lowest number of a queue, topic or durable subscription that is greater than this one, or 0. */
    public int numberAfter(long number) {
        return numbers.after(number);
    }

    public void deleteSubscription(DurableSubscription subscription) {
        tables.remove(subscription);
        effects.subscriptionDeleted(subscription.queue().number());
    }

    /** Deletes a queue. It must have no consumers, and all references to its messages must have been released. */
    public void deleteQueue(MessageQueue queue) {
        assert queue.consumerCount() == 0 : "queue has consumers";
        onDeleting(queue.name(), false);
        tables.remove(queue);
        effects.destinationDeleted(queue.number());
    }

    /** Deletes a topic, which must have no subscriptions. */
    public void deleteTopic(Topic topic) {
        assert topic.ownSubscriptions().isEmpty() : "topic has subscriptions";
        onDeleting(topic.name(), true);
        tables.remove(topic);
        effects.destinationDeleted(topic.number());
    }

    private void onDeleting(String name, boolean isTopic) {
        if (policies.properties(name, isTopic).isEmpty()) {
            onKindInDoubt(name);
        } else {
            listeners.forEach(DestinationListener::onAllKindsInDoubt);
        }
    }

    public Collection<MessageQueue> queues() {
        return queues.values();
    }

    public Collection<Topic> topics() {
        return topics.all();
    }

    /** The queues whose names match a pattern and follow a name, in their order. See {@link NameTable#matching}. */
    public Stream<MessageQueue> queuesMatching(String pattern, String after) {
        return queues.matching(pattern, after);
    }

    /** Like {@link #queuesMatching}. */
    public Stream<Topic> topicsMatching(String pattern, String after) {
        return topics.matching(pattern, after);
    }

    /** The topic's durable subscriptions, without matching wildcard subscriptions. */
    public List<DurableSubscription> subscriptionsOf(Topic topic) {
        return topic.ownSubscriptions().stream()
                .map(subscriptions::of)
                .filter(Objects::nonNull)
                .toList();
    }

    public Collection<DurableSubscription> subscriptions() {
        return subscriptions.all();
    }

    /** The queue of this name, null if there is none. */
    public MessageQueue findQueue(String name) {
        return queues.get(name);
    }

    /** The topic of this name, null if there is none. */
    public Topic findTopic(String name) {
        return topics.get(name);
    }

    /** Whether a topic has this name, or matches this pattern. */
    public boolean hasTopic(String name) {
        if (!NamePattern.isPattern(name)) {
            return findTopic(name) != null;
        }
        NamePattern pattern = NamePattern.of(name);
        return topics().stream().anyMatch(topic -> pattern.matches(topic.name()));
    }

    /** The queue with this number, or null if it has been deleted. */
    public MessageQueue queueByNumber(int number) {
        return numbers.queue(number);
    }

    public Topic topicByNumber(int number) {
        return numbers.topic(number);
    }

    /** The durable subscription with this number, or null. */
    public DurableSubscription subscriptionByNumber(int number) {
        return tables.subscription(number);
    }

    /** All queues that survive a restart. */
    public Iterable<MessageQueue> durableQueues() {
        return numbers.queues();
    }

    /** A snapshot of {@link #durableQueues}. */
    public List<MessageQueue> durableQueuesSnapshot() {
        return List.copyOf(numbers.queues());
    }
}
