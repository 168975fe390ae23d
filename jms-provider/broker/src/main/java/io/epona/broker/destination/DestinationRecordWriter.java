package io.epona.broker.destination;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.pattern.NameTable;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.effect.SubscriptionFields;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Writes the journal records that create queues, topics and durable subscriptions, and rewrites them for checkpoints
 * and compaction. It reads the {@link DestinationTables} and never changes them.
 */
final class DestinationRecordWriter implements JournaledState {
    private final DestinationPolicyResolver policies;
    private final NameTable<MessageQueue> queues;
    private final DestinationNumbers numbers;
    private final TopicRegistry topics;
    private final DurableSubscriptionTable subscriptions;
    /** The position of the latest creation record of each queue, topic and subscription, by number. */
    private final Long2LongHashMap recordedAt = new Long2LongHashMap(-1);

    /** Records to rewrite because they lie before {@link #rewriteBefore}, where the journal will be truncated. */
    private final Queue<Rewrite> rewrites = new ArrayDeque<>();

    /** By number; without those that are declared. */
    private final Int2ObjectHashMap<DestinationOrigin> origins = new Int2ObjectHashMap<>();

    private final DestinationCreators creators = new DestinationCreators();
    private long rewriteBefore;
    private boolean areSubscriptionsListed;

    /** @param write writes the records of a destination or subscription, and returns the position of the first */
    private record Rewrite(int number, ToLongFunction<JournalEffectWriter> write) {}

    DestinationRecordWriter(
            DestinationPolicyResolver policies,
            NameTable<MessageQueue> queues,
            DestinationNumbers numbers,
            TopicRegistry topics,
            DurableSubscriptionTable subscriptions) {
        this.policies = policies;
        this.queues = queues;
        this.numbers = numbers;
        this.topics = topics;
        this.subscriptions = subscriptions;
    }

    void setPosition(int number, long position) {
        recordedAt.put(number, position);
    }

    void forget(int number) {
        recordedAt.remove(number);
        origins.remove(number);
        creators.forget(number);
    }

    DestinationCreators creators() {
        return creators;
    }

    DestinationOrigin origin(int number) {
        return origins.getOrDefault(number, DestinationOrigin.DECLARED);
    }

    void setOrigin(int number, DestinationOrigin origin) {
        if (origin == DestinationOrigin.DECLARED) {
            origins.remove(number);
        } else {
            origins.put(number, origin);
        }
    }

    void record(MessageQueue queue, JournalEffectWriter effects) {
        recordedAt.put(queue.number(), write(queue, effects));
    }

    void record(Topic topic, JournalEffectWriter effects) {
        recordedAt.put(topic.number(), write(topic, effects));
    }

    void record(DurableSubscription subscription, JournalEffectWriter effects) {
        recordedAt.put(subscription.queue().number(), write(subscription, effects));
    }

    private long write(MessageQueue queue, JournalEffectWriter effects) {
        return write(queue.number(), queue.name(), false, effects);
    }

    private long write(Topic topic, JournalEffectWriter effects) {
        return write(topic.number(), topic.name(), true, effects);
    }

    /** Properties are written after their destination's creation record, which recovery must read first. */
    private long write(int number, String name, boolean isTopic, JournalEffectWriter effects) {
        effects.destinationCreated(number, !isTopic, name, origin(number), creators.of(number));
        long position = effects.lastPosition();
        DestinationProperties properties = policies.properties(name, isTopic);
        if (!properties.isEmpty()) {
            effects.propertiesSet(number, properties.values());
        }
        return position;
    }

    private long write(DurableSubscription subscription, JournalEffectWriter effects) {
        SubscriptionKey key = subscription.key();
        SubscriptionDefinition definition = subscription.definition();
        effects.subscriptionCreated(
                new SubscriptionFields(
                        subscription.queue().number(),
                        definition.topic().number(),
                        definition.isShared(),
                        definition.isNoLocal(),
                        key.clientId(),
                        key.name(),
                        SelectorTextParser.text(definition.selector())),
                creators.of(subscription.queue().number()));
        return effects.lastPosition();
    }

    /** The records of all queues, topics and subscriptions. A topic precedes its subscriptions. */
    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> statements = new ArrayList<>();
        queues.values().forEach(queue -> statements.add(effects -> write(queue, effects)));
        topics.all().forEach(topic -> statements.add(effects -> write(topic, effects)));
        subscriptions.all().forEach(subscription -> statements.add(effects -> write(subscription, effects)));
        return statements;
    }

    /** Subscriptions are written after their topics, which recovery from this position must read first. */
    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        if (position != rewriteBefore) {
            // Build the list once: there may be very many destinations, and each step would scan nearly all.
            rewriteBefore = position;
            rewrites.clear();
            areSubscriptionsListed = false;
            listDestinations(position);
        }
        // List the subscriptions only after the topics are written: there may be new ones by then.
        if (rewriteListed(effects, budget) && !areSubscriptionsListed) {
            areSubscriptionsListed = true;
            listSubscriptions(position);
            rewriteListed(effects, budget);
        }
    }

    /** Returns whether none is left. A destination or subscription that was deleted in the meantime is left out. */
    private boolean rewriteListed(JournalEffectWriter effects, RewriteBudget budget) {
        for (Rewrite next = rewrites.peek(); next != null; next = rewrites.peek()) {
            if (recordedAt.containsKey(next.number())) {
                if (!budget.admits(next.write()::applyAsLong)) {
                    return false;
                }
                recordedAt.put(next.number(), next.write().applyAsLong(effects));
            }
            rewrites.remove();
        }
        return true;
    }

    @Override
    public long recordedLength() {
        // An estimate: a name plus the record overhead.
        return 64L * recordedAt.size() + creators.recordedLength();
    }

    private void listDestinations(long position) {
        // Scan the position table, which is contiguous in memory, and not thousands of queue objects.
        recordedAt.forEachLong((number, recordedPosition) -> {
            MessageQueue queue = recordedPosition < position ? numbers.queue((int) number) : null;
            if (queue != null && !queue.fullName().isTopic()) {
                rewrites.add(new Rewrite(queue.number(), effects -> write(queue, effects)));
            }
        });
        topics.all().stream()
                .filter(topic -> recordedAt.get(topic.number()) < position)
                .forEach(topic -> rewrites.add(new Rewrite(topic.number(), effects -> write(topic, effects))));
    }

    private void listSubscriptions(long position) {
        for (DurableSubscription subscription : subscriptions.all()) {
            int number = subscription.queue().number();
            long from = Math.max(position, recordedAt.get(subscription.topic().number()));
            if (recordedAt.get(number) < from) {
                rewrites.add(new Rewrite(number, effects -> write(subscription, effects)));
            }
        }
    }
}
