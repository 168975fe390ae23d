package io.epona.broker.session;

import io.epona.broker.delivery.Deliveries;
import io.epona.broker.delivery.Returns;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.EffectTerms;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.transaction.BranchWork;
import io.epona.broker.transaction.Range;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Collection;

/** Settles the deliveries of one session: acknowledges them, requeues them or moves them to an XA branch. Event loop only. */
public final class SessionAcknowledger implements LocalTransactionCommitter.UnacknowledgedDeliveries {
    /** The scratch list is shrunk after a range of more messages than this. */
    private static final int KEPT_CAPACITY = 64 * 1024;

    private final Int2ObjectHashMap<ClientConsumer> consumers;
    private final ConnectionConsumers connectionConsumers;
    private final SessionConfirmer confirmer;
    private final EffectWriter effects;
    private final Deliveries deliveries;
    private final LongArrayList removed = new LongArrayList();

    SessionAcknowledger(
            Service service,
            Int2ObjectHashMap<ClientConsumer> consumers,
            ConnectionConsumers connectionConsumers,
            SessionConfirmer confirmer) {
        this.consumers = consumers;
        this.connectionConsumers = connectionConsumers;
        this.confirmer = confirmer;
        this.effects = service.state().effects();
        this.deliveries = service.deliveries();
    }

    /**
     * Removes the acknowledged messages. An empty collection requests a confirmation once all earlier acknowledgements
     * are durable.
     */
    public void acknowledge(long sequence, Collection<Range> ranges) {
        boolean isAwaited = ranges.isEmpty();
        try (EffectTerms terms = effects.patient(!isAwaited)) {
            for (Range range : ranges) {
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
    public boolean isConsuming(MessageQueue queue, Collection<Range> ranges) {
        return ranges.stream()
                .map(range -> consumers.get(range.consumer()))
                .anyMatch(consumer -> consumer != null && consumer.queue() == queue);
    }

    @Override
    public void removeInTransaction(Range range) {
        remove(range, false);
    }

    /** @param endsGroup false within a transaction, whose commit record ends the group of effects */
    private void remove(Range range, boolean endsGroup) {
        ClientConsumer consumer = consumers.get(range.consumer());
        if (consumer == null) {
            return;
        }
        MessageQueue queue = consumer.queue();
        removed.clear();
        consumer.takeInFlight(
                range.from(), range.to(), (chunk, index) -> deliveries.remove(queue, chunk, index, removed));
        consumer.onAcknowledged(range, endsGroup ? range.to() - range.from() + 1 : 0);
        if (!removed.isEmpty()) {
            effects.messagesRemoved(queue.number(), removed, endsGroup);
        }
        if (removed.size() > KEPT_CAPACITY) {
            removed.clear();
            removed.trimToSize();
        }
        connectionConsumers.dropIfSpent(consumer);
    }

    /** Moves unacknowledged deliveries to an XA branch. */
    void take(Range range, BranchWork work) {
        ClientConsumer consumer = consumers.get(range.consumer());
        if (consumer != null) {
            MessageQueue queue = consumer.queue();
            consumer.takeInFlight(range.from(), range.to(), (chunk, index) -> work.addConsumed(queue, chunk, index));
            connectionConsumers.dropIfSpent(consumer);
        }
    }

    /** Requeues messages that were delivered to the application. */
    void giveBack(Range range) {
        ClientConsumer consumer = consumers.get(range.consumer());
        if (consumer != null) {
            consumer.putBack(range.from(), range.to(), Returns.Reason.DELIVERED);
            connectionConsumers.dropIfSpent(consumer);
        }
    }

    /**
     * Requeues all unacknowledged deliveries.
     *
     * @param delivered for each consumer, the last delivery that reached the application
     */
    void recover(Iterable<Range> delivered) {
        for (Range range : delivered) {
            ClientConsumer consumer = consumers.get(range.consumer());
            if (consumer != null) {
                consumer.putBack(Long.MIN_VALUE, range.to(), Returns.Reason.DELIVERED);
            }
        }
        for (ClientConsumer consumer : consumers.values().toArray(new ClientConsumer[0])) {
            // Whatever a closed consumer still has in flight has reached the application, unless it was loaded.
            boolean isSeen = consumer.isClosed() && !consumer.isLoaded();
            consumer.putBack(Long.MIN_VALUE, Long.MAX_VALUE, isSeen ? Returns.Reason.DELIVERED : Returns.Reason.UNSEEN);
            consumer.clearCredit();
            connectionConsumers.dropIfSpent(consumer);
        }
    }
}
