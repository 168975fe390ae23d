package io.epona.broker.session;

import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.effect.WriteDurabilityScope;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Collection;

/**
 * Settles the deliveries of one session: acknowledges them, requeues them or moves them to an XA branch. Event loop
 * only.
 */
public final class SessionAcknowledger implements LocalTransactionCommitter.UnacknowledgedDeliveries {
    private final Int2ObjectHashMap<BrokerConsumer> consumers = new Int2ObjectHashMap<>();
    private final ConsumerRegistry connectionConsumers;
    private final SessionConfirmationSender confirmer;
    private final JournalEffectWriter effects;
    private final MessageRemover removal;
    private final LongArrayList removed = new LongArrayList();

    /** Counts for the range that a transaction is removing. */
    private long nonPersistentCount;

    /** Whether the last commit has failed under backpressure, and its rollback is still to come. */
    private boolean isCommitBlocked;

    SessionAcknowledger(
            ConsumerRegistry connectionConsumers,
            SessionConfirmationSender confirmer,
            JournalEffectWriter effects,
            MessageRemover removal) {
        this.connectionConsumers = connectionConsumers;
        this.confirmer = confirmer;
        this.effects = effects;
        this.removal = removal;
    }

    /** Returns the session's consumers, by number. */
    Int2ObjectHashMap<BrokerConsumer> consumers() {
        return consumers;
    }

    /**
     * Removes the acknowledged messages. An empty collection requests a confirmation once all earlier acknowledgements
     * are durable.
     */
    public void acknowledge(long sequence, Collection<DeliveryIdRange> ranges) {
        boolean isAwaited = ranges.isEmpty();
        try (WriteDurabilityScope terms = effects.deferrable(!isAwaited)) {
            for (DeliveryIdRange range : ranges) {
                remove(range, true);
            }
            if (isAwaited) {
                confirmer.confirmAcknowledgement(terms.confirmablePosition(), sequence);
            }
        }
    }

    /** Whether any consumer of the session has unacknowledged deliveries. */
    boolean hasUnacknowledged() {
        return consumers.values().stream().anyMatch(consumer -> consumer.unacknowledgedCount() > 0);
    }

    @Override
    public boolean isConsuming(MessageQueue queue, Collection<DeliveryIdRange> ranges) {
        return ranges.stream()
                .map(range -> consumers.get(range.consumer()))
                .anyMatch(consumer -> consumer != null && consumer.queue() == queue);
    }

    @Override
    public void setCommitBlocked(boolean isBlocked) {
        isCommitBlocked = isBlocked;
    }

    @Override
    public boolean removeInTransaction(DeliveryIdRange range) {
        nonPersistentCount = 0;
        remove(range, false);
        return nonPersistentCount == range.to() - range.from() + 1;
    }

    /** @param isAlone whether the range is acknowledged by itself, and not by the commit of a transaction */
    private void remove(DeliveryIdRange range, boolean isAlone) {
        BrokerConsumer consumer = consumers.get(range.consumer());
        if (consumer == null) {
            return;
        }
        MessageQueue queue = consumer.queue();
        removed.clear();
        long before = consumer.unacknowledgedCount();
        try (RecordGroup group = effects.openGroup()) {
            consumer.takeInFlight(range.from(), range.to(), (chunk, index) -> {
                nonPersistentCount += !isAlone && removal.isNonPersistent(chunk, index) ? 1 : 0;
                consumer.queueConsumer()
                        .keptGroup()
                        .onAcknowledged(isAlone ? MessageGroupKey.key(chunk.group(index)) : MessageGroupKey.NONE);
                removal.removeInGroup(queue, chunk, index, removed);
            });
            effects.messagesRemoved(queue.number(), removed);
            group.end();
        }
        consumer.onAcknowledged(range, isAlone ? before - consumer.unacknowledgedCount() : 0);
        connectionConsumers.removeIfSettled(consumer);
    }

    /** Moves unacknowledged deliveries to an XA branch. */
    void take(DeliveryIdRange range, XaBranchWork work) {
        BrokerConsumer consumer = consumers.get(range.consumer());
        if (consumer != null) {
            MessageQueue queue = consumer.queue();
            if (range.to() <= consumer.claims().countedTo()) {
                work.markUncounted();
            }
            consumer.takeInFlight(range.from(), range.to(), (chunk, index) -> work.addConsumed(queue, chunk, index));
            work.addAttachment(connectionConsumers.keepAttached(queue));
            connectionConsumers.removeIfSettled(consumer);
        }
    }

    /** Requeues messages that were delivered to the application. */
    void requeue(DeliveryIdRange range, boolean isUncounted) {
        BrokerConsumer consumer = consumers.get(range.consumer());
        if (consumer != null) {
            consumer.requeue(range.from(), range.to(), RedeliveryCause.ofRollback(isUncounted));
            connectionConsumers.removeIfSettled(consumer);
        }
    }

    /**
     * Requeues all unacknowledged deliveries.
     *
     * @param delivered for each consumer, the last delivery that reached the application
     * @param isUncounted see {@link RedeliveryCause#BLOCKED}
     */
    void recover(Iterable<DeliveryIdRange> delivered, boolean isUncounted) {
        RedeliveryCause cause = RedeliveryCause.ofRollback(isUncounted || isCommitBlocked);
        isCommitBlocked = false;
        for (DeliveryIdRange range : delivered) {
            BrokerConsumer consumer = consumers.get(range.consumer());
            if (consumer != null) {
                consumer.requeue(Long.MIN_VALUE, range.to(), cause);
            }
        }
        for (BrokerConsumer consumer : consumers.values().toArray(new BrokerConsumer[0])) {
            // Whatever a closed consumer still has in flight has reached the application, unless it was loaded.
            boolean isSeen = consumer.isClosed() && !consumer.isLoaded();
            consumer.requeueAll(isSeen ? cause : RedeliveryCause.UNSEEN);
            consumer.revokeCredit();
            connectionConsumers.removeIfSettled(consumer);
        }
    }
}
