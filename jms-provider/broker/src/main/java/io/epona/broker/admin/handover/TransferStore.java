package io.epona.broker.admin.handover;

import io.epona.broker.admin.CrossShardMover;
import io.epona.broker.admin.MoveTargets;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.backlog.BacklogIndex;
import io.epona.broker.destination.backlog.RoomBeforeEviction;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.NewQueueEntry;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueGapFiller;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.handover.IncomingHandover;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.TransferFragment;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * Adds a transfer to its queue on the target. The messages are journaled as relocations, like those of compaction, so
 * they keep their delivery counts and due times, and are not routed, counted as sent or retained again.
 */
public final class TransferStore {
    private final DestinationRegistry destinations;
    private final ShardMembership shards;
    private final IncomingHandover incoming;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final ExternalBodyStore bodies;
    private final JournalReferenceCounts references;
    private final SentMessageRouter router;
    private final HeapBudget heap;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final MessageGroupReader groups = new MessageGroupReader();
    private final MoveTargets targets;

    public TransferStore(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            ExternalBodyStore bodies,
            JournalReferenceCounts references,
            SentMessageRouter router,
            HeapBudget heap,
            SubscriptionCatchUpCoordinator catchUp) {
        this.destinations = destinations;
        this.shards = destinations.shards();
        this.incoming = shards.incoming();
        this.effects = effects;
        this.numbers = numbers;
        this.bodies = bodies;
        this.references = references;
        this.router = router;
        this.heap = heap;
        this.catchUp = catchUp;
        this.targets = new MoveTargets(destinations, router, catchUp);
    }

    /** Returns the queue for a transfer, or throws if the queue cannot take the transfer now. */
    MessageQueue admit(ConnectionAuthorizer authorizer, BacklogTransfer transfer, long mapVersion)
            throws RequestRejectedException {
        QueueName name = transfer.queue();
        ShardRule rule = shards.arriving();
        require(!transfer.entries().isEmpty(), "source has no readable message left in the batch");
        if (transfer.isDraining()) {
            // A shard that has been removed has no destination, and nobody would read what it stores.
            int placed = shards.map().shardsOf(name.destination(), !name.isTopic());
            require(ShardSets.contains(placed, shards.shard()), "target no longer has the destination");
        } else {
            require(
                    rule != null
                            && rule.concerns(name.destination(), !name.isTopic())
                            && incoming.mapVersion() != 0
                            && incoming.mapVersion() <= mapVersion,
                    "target does not expect this backlog");
            require(
                    incoming.lastFree() - incoming.after() >= transfer.entries().size(),
                    "target has not reserved enough message numbers");
        }
        MessageQueue queue = queueOf(authorizer, transfer);
        require(!catchUp.isReadingHistory(queue), "subscription is catching up or seeking on the target");
        Map<String, LongSummaryStatistics> sizes = new HashMap<>();
        for (BacklogTransfer.Entry entry : transfer.entries()) {
            StoredMessage message = entry.message();
            // Compaction finds a message's queues by its destination.
            require(router.lookup().queuesOf(message).contains(queue), "message is not for its queue");
            String destination = message.decode().text(EncodedMessage.MessagePart.DESTINATION);
            sizes.computeIfAbsent(destination, _ -> new LongSummaryStatistics()).accept(message.size());
            if (transfer.isDraining()) {
                checkLastValue(queue, destination, message);
            }
        }
        // The hold spares a queue with consumers from eviction. Unless partitions merge, it only gets its own backlog.
        boolean isSpared =
                !transfer.isDraining() && queue.consumerCount() > 0 && Integer.bitCount(rule.initialShards()) == 1;
        for (Map.Entry<String, LongSummaryStatistics> each : sizes.entrySet()) {
            if (!isSpared) {
                checkLimits(queue, each.getKey(), each.getValue());
            }
        }
        return queue;
    }

    /**
     * Finds a transfer's queue or subscription. A drain creates a missing queue, because a dead-letter queue may exist
     * only on the drained shard.
     */
    private MessageQueue queueOf(ConnectionAuthorizer authorizer, BacklogTransfer transfer)
            throws RequestRejectedException {
        QueueName name = transfer.queue();
        if (!name.isTopic()) {
            MessageQueue queue = destinations.findQueue(name.destination());
            if (queue != null) {
                return queue;
            }
            require(transfer.isDraining(), ReasonTexts.NO_SUCH_QUEUE);
            require(
                    authorizer.mayCreate(PermissionScope.queue(name.destination())),
                    "user may not create the queue on the target");
            return destinations.createQueue(name.destination());
        }
        DurableSubscription subscription =
                destinations.subscription(new SubscriptionKey(name.clientId(), name.subscription()));
        require(subscription != null && subscription.queue().fullName().equals(name), ReasonTexts.NO_SUCH_SUBSCRIPTION);
        return subscription.queue();
    }

    /**
     * Refuses a drained message if the queue already has a last value for its key. Appending it would replace that
     * value, which is usually the newer one, although the shards cannot tell for sure.
     */
    private void checkLastValue(MessageQueue queue, String destination, StoredMessage message)
            throws RequestRejectedException {
        String key = destinations
                .policies()
                .properties(destination, queue.fullName().isTopic())
                .lastValueKey();
        BacklogIndex index = BacklogIndex.of(queue);
        if (!key.isEmpty() && index != null) {
            require(!index.isPending(), "target is indexing its last values");
            require(
                    !index.hasValueFor(message.decode()),
                    "both shards have a last value of one key, and one must be consumed");
        }
    }

    /** Refuses messages that would make a limit evict others. */
    private void checkLimits(MessageQueue queue, String destination, LongSummaryStatistics sizes)
            throws RequestRejectedException {
        DestinationLimits limits =
                destinations.policies().limits(destination, queue.fullName().isTopic());
        require(
                new RoomBeforeEviction(queue, destination, limits).take(sizes.getCount(), sizes.getSum()),
                ReasonTexts.WOULD_EVICT);
    }

    private static void require(boolean isMet, String problem) throws RequestRejectedException {
        if (!isMet) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, problem);
        }
    }

    /**
     * Stores a transfer that was just {@linkplain #admit admitted} in one record group with its outcome, or changes
     * nothing and throws.
     */
    void store(TransferFragment fragment, BacklogTransfer transfer, MessageQueue queue)
            throws RequestRejectedException {
        int count = transfer.entries().size();
        heap.charge(HeapBudget.Use.STORAGE, (long) ObjectSizeEstimates.ENTRY * count);
        require(
                transfer.isDraining() || QueueGapFiller.openGap(queue, transfer.priority(), incoming.lastFree()),
                "a later message is in flight on the target");
        long first = transfer.isDraining() ? numbers.take() : incoming.lastFree() - count + 1;
        numbers.resumeAfter(first + count - 1);
        List<QueueGapFiller.Entry> entries = new ArrayList<>();
        try (RecordGroup group = effects.openGroup()) {
            for (BacklogTransfer.Entry entry : transfer.entries()) {
                entries.add(record(entry, queue, first + entries.size()));
            }
            incoming.decide(fragment, true, transfer.isDraining() ? 0 : count, effects);
            group.end();
        }
        QueueGapFiller.fill(queue, transfer.priority(), first, entries);
        long number = first;
        for (BacklogTransfer.Entry entry : transfer.entries()) {
            queue.recovery().restoreHistory(number++, transfer.priority(), entry.history());
        }
    }

    /** Like {@link #admit}, for messages that an administrator moves here from another queue. */
    MoveTargets.Target admitMoved(BacklogTransfer transfer) throws RequestRejectedException {
        QueueName name = transfer.queue();
        require(!transfer.entries().isEmpty(), "source has no readable message left in the batch");
        for (BacklogTransfer.Entry entry : transfer.entries()) {
            long group = groups.groupOf(entry.message().decode());
            require(CrossShardMover.shardFor(shards, name, group) == shards.shard(), ReasonTexts.MAP_CHANGED);
        }
        require(name.isTopic() || destinations.findQueue(name.destination()) != null, ReasonTexts.NO_SUCH_QUEUE);
        MoveTargets.Target target = targets.require(name);
        List<BacklogTransfer.Entry> entries = transfer.entries();
        int room =
                targets.requireRoom(target, entries.size(), i -> entries.get(i).message());
        require(room == entries.size(), ReasonTexts.withRoomFor(room));
        return target;
    }

    /** Like {@link #store}, but publishes the messages as a move between two queues of one broker does. */
    void publishMoved(TransferFragment fragment, BacklogTransfer transfer, MoveTargets.Target target)
            throws RequestRejectedException {
        int count = transfer.entries().size();
        heap.charge(HeapBudget.Use.STORAGE, (long) ObjectSizeEstimates.ENTRY * count);
        long first = numbers.last() + 1;
        try (RecordGroup group = effects.openGroup()) {
            for (BacklogTransfer.Entry entry : transfer.entries()) {
                targets.append(target, entry.message(), entry.dueMs());
            }
            incoming.decide(fragment, true, 0, effects);
            // Until the outcome is durable, a crash would bring the transfer again, with its non-persistent messages.
            router.appender().withholdUnjournaled(first, List.of(target.destination()));
            group.end();
        }
    }

    private QueueGapFiller.Entry record(BacklogTransfer.Entry entry, MessageQueue queue, long number) {
        StoredMessage message = entry.message();
        boolean isSpilled = !message.isPersistent();
        bodies.addReference(message, 0, number, false);
        long position = effects.messageRelocated(
                number,
                isSpilled,
                new IntArrayList(new int[] {queue.number()}, 1, -1),
                new IntArrayList(new int[] {entry.history()}, 1, -1),
                new LongArrayList(new long[] {entry.dueMs()}, 1, -1),
                message);
        int traits = QueueEntryAttributes.of(1, isSpilled, DeliveryHistory.count(entry.history()));
        references.retain(position, QueueEntryAttributes.share(message.size(), traits));
        EncodedMessage encoded = message.decode();
        NewQueueEntry fields = new NewQueueEntry();
        fields.set(message.size(), encoded.priority(), encoded.expirationMs(), entry.dueMs(), groups.groupOf(encoded));
        return new QueueGapFiller.Entry(fields, position, traits);
    }
}
