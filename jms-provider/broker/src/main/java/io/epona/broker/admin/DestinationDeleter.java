package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.protocol.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes queues, topics and durable subscriptions. Deleting a destination in use requires force: its messages are
 * dropped, even those in flight, and its consumers' clients reconnect. Event loop only.
 */
public final class DestinationDeleter {
    private final DestinationRegistry destinations;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final XaBranchStore branches;
    private final MessageHistoryMetadata history;
    private final DeliveryScheduler deliveries;
    private final DeliveryStatistics statistics;
    private final ConnectionRegistry connections;

    public DestinationDeleter(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            XaBranchStore branches,
            MessageHistoryMetadata history,
            DeliveryScheduler deliveries,
            DeliveryStatistics statistics,
            ConnectionRegistry connections) {
        this.destinations = destinations;
        this.effects = effects;
        this.numbers = numbers;
        this.branches = branches;
        this.history = history;
        this.deliveries = deliveries;
        this.statistics = statistics;
        this.connections = connections;
    }

    /** @return how many messages were dropped */
    long deleteQueue(MessageQueue queue, boolean isForced) throws RequestRejectedException {
        long preparedCount = branches.countPreparedFor(queue);
        if (!isForced && (preparedCount > 0 || !isUnused(queue))) {
            throw new RequestRejectedException(
                    ErrorCode.DESTINATION_IN_USE,
                    "queue is in use: name=" + queue.name() + " consumers=" + queue.consumerCount() + " messages="
                            + queue.messageCount() + " inFlight=" + queue.lockedCount() + " prepared=" + preparedCount);
        }
        return remove(queue, true);
    }

    /**
     * @param mayHaveHistory false if the journal has none of its messages
     * @return how many messages were dropped
     */
    long remove(MessageQueue queue, boolean mayHaveHistory) {
        long count = empty(queue);
        try (RecordGroup group = effects.openGroup()) {
            if (mayHaveHistory) {
                history.onDeleted(true, queue.name(), numbers.take());
            }
            destinations.deleteQueue(queue);
            group.end();
        }
        history.gaps().onDeleted(true, queue.name());
        return count;
    }

    /** See {@link MessageHistoryMetadata#deletionCount}. */
    int rememberedCount() {
        return history.deletionCount();
    }

    /** After a restart, clients that have not resumed yet may still hold messages. */
    static boolean isUnused(MessageQueue queue) {
        return queue.isIdle()
                && queue.messageCount() == 0
                && queue.awaitedHolders().isEmpty();
    }

    private long empty(MessageQueue queue) {
        dropConsumers(List.of(queue), queue.name());
        long count = queue.messageCount();
        deliveries.discard(queue);
        return count;
    }

    private void dropConsumers(List<MessageQueue> queues, String name) {
        Set<MessageQueue> inUse =
                queues.stream().filter(queue -> !queue.isIdle()).collect(Collectors.toSet());
        if (!inUse.isEmpty()) {
            connections.dropConsumers(inUse, name);
        }
    }

    /**
     * Force drops only the backlog. A consumer would reconnect and recreate the subscription without noticing the loss,
     * and an XA branch that has consumed a message must be able to roll back.
     *
     * @return how many messages were dropped
     */
    long deleteSubscription(DurableSubscription subscription, boolean isForced) throws RequestRejectedException {
        MessageQueue queue = subscription.queue();
        int awaitedCount = queue.awaitedHolders().all().size();
        if (!queue.isIdle() || awaitedCount > 0) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription is in use, close its consumers and complete their transactions first: "
                            + subscription.key().describe() + " consumers=" + (queue.consumerCount() + awaitedCount)
                            + " inFlight=" + queue.lockedCount());
        }
        long count = queue.messageCount();
        long preparedCount = branches.countPreparedFor(queue);
        if (!isForced && (count > 0 || preparedCount > 0)) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription has messages, force the deletion to drop them: "
                            + subscription.key().describe() + " messages=" + count + " prepared=" + preparedCount);
        }
        deliveries.discard(queue);
        destinations.deleteSubscription(subscription);
        return count;
    }

    /**
     * Deletes a subscription even if it is in use.
     *
     * @return how many messages were dropped
     */
    long drop(DurableSubscription subscription) {
        long count = empty(subscription.queue());
        destinations.deleteSubscription(subscription);
        return count;
    }

    /** @return how many messages were dropped, in all of its subscriptions */
    long deleteTopic(Topic topic, boolean isForced) throws RequestRejectedException {
        if (!isForced && !topic.ownSubscriptions().isEmpty()) {
            throw new RequestRejectedException(
                    ErrorCode.DESTINATION_IN_USE,
                    "topic has subscriptions: name=" + topic.name() + " subscriptions="
                            + topic.ownSubscriptions().size());
        }
        // Non-durable subscriptions end with their consumers, so their messages are counted first.
        long count = topic.ownSubscriptions().stream()
                .filter(queue -> !queue.isDurable())
                .mapToLong(MessageQueue::messageCount)
                .sum();
        dropConsumers(topic.ownSubscriptions(), topic.name());
        for (DurableSubscription subscription : destinations.subscriptionsOf(topic)) {
            count += drop(subscription);
        }
        remove(topic, true);
        return count;
    }

    /**
     * Deletes a topic without subscriptions.
     *
     * @param mayHaveHistory false if the journal has none of its messages
     */
    void remove(Topic topic, boolean mayHaveHistory) {
        try (RecordGroup group = effects.openGroup()) {
            if (mayHaveHistory) {
                history.onDeleted(false, topic.name(), numbers.take());
            }
            destinations.deleteTopic(topic);
            group.end();
        }
        history.gaps().onDeleted(false, topic.name());
        statistics.forgetTopic(topic.name());
    }
}
