package io.epona.broker.recovery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.RedeliveryFlags;
import io.epona.broker.destination.schedule.CronScheduleRegistry;
import io.epona.broker.effects.BatchAgreedDecoder;
import io.epona.broker.effects.BatchLinkedDecoder;
import io.epona.broker.effects.BrokerIdSetDecoder;
import io.epona.broker.effects.ConsumersAttachedDecoder;
import io.epona.broker.effects.ConsumersDetachedDecoder;
import io.epona.broker.effects.DefinitionChangedDecoder;
import io.epona.broker.effects.DeliveryRangesSetDecoder;
import io.epona.broker.effects.DestinationCreatedDecoder;
import io.epona.broker.effects.DestinationDeletedDecoder;
import io.epona.broker.effects.DuplicateIdsAddedDecoder;
import io.epona.broker.effects.FormatActivatedDecoder;
import io.epona.broker.effects.HandoverReceivedDecoder;
import io.epona.broker.effects.HandoverTakenDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.LogSpooledDecoder;
import io.epona.broker.effects.MessagesIndexedDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.effects.MessagesReturnedDecoder;
import io.epona.broker.effects.NumbersGivenDecoder;
import io.epona.broker.effects.ProducerAdvancedDecoder;
import io.epona.broker.effects.ProducerForgottenDecoder;
import io.epona.broker.effects.PropertiesSetDecoder;
import io.epona.broker.effects.ScheduleCreatedDecoder;
import io.epona.broker.effects.ScheduleDeletedDecoder;
import io.epona.broker.effects.SegmentsDroppedDecoder;
import io.epona.broker.effects.SequenceRejectedDecoder;
import io.epona.broker.effects.ShardCutSetDecoder;
import io.epona.broker.effects.ShardMapSetDecoder;
import io.epona.broker.effects.ShardTaskSetDecoder;
import io.epona.broker.effects.SiteMarkedDecoder;
import io.epona.broker.effects.SiteStateSetDecoder;
import io.epona.broker.effects.SubscriptionCreatedDecoder;
import io.epona.broker.effects.SubscriptionDeletedDecoder;
import io.epona.broker.effects.TransactionCommittedDecoder;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PackedEntries;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.BrokerIdentity;
import io.epona.broker.storage.effect.ChunkSummaryFields;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.EffectHandler;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageTargets;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.storage.site.SiteStore;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/**
 * Applies effects to the broker's state. Effects record absolute state, not deltas, so applying one twice is harmless.
 */
final class EffectApplier implements EffectHandler {
    private final DestinationRegistry destinations;
    private final DuplicateSendDetector duplicateDetector;
    private final MessageNumberSequence numbers;
    private final XaBranchRecovery branches;
    private final LargeTransactionRecovery largeTransactions;
    private final CronScheduleRegistry schedules;
    private final MessageHistoryMetadata history;
    private final EffectsSchemaVersions versions;
    private final ExternalBodyStore bodies;
    private final JournalMessageRecord record = new JournalMessageRecord();
    private final PackedEntries packed = new PackedEntries();
    private final EncodedMessage message = new EncodedMessage();
    private final MessageGroupReader groups = new MessageGroupReader();
    /**
     * Queues, by number, whose messages precede their creation record. This happens when compaction has rewritten that
     * record at the end of the log and dropped the segment with the original.
     */
    private final Int2ObjectHashMap<MessageQueue> unknownQueues = new Int2ObjectHashMap<>();

    private final ExpectedJournalStart logStart;
    private final SiteStore site;
    private final BrokerIdentity identity;
    private final RedeliveryFlags flags;

    /** @param state an empty state */
    EffectApplier(BrokerState state) {
        destinations = state.destinations();
        duplicateDetector = state.duplicateDetector();
        numbers = state.numbers();
        schedules = state.schedules();
        history = state.history();
        bodies = state.bodies();
        logStart = state.logStart();
        site = state.site();
        identity = state.identity();
        flags = state.flags();
        versions = state.versions();
        largeTransactions = new LargeTransactionRecovery(state.large(), state.bodies(), numbers, this::queue);
        branches = new XaBranchRecovery(state.branches(), state.memory(), numbers, largeTransactions);
    }

    @Override
    public LargeTransactionRecovery largeTransactions() {
        return largeTransactions;
    }

    @Override
    public Branches branches() {
        return branches;
    }

    @Override
    public History history() {
        return history;
    }

    @Override
    public Archive archive() {
        return history.archiveRecovery();
    }

    @Override
    public Bodies bodies() {
        return bodies;
    }

    @Override
    public void onFormatActivated(FormatActivatedDecoder effect, long position) {
        versions.restore(effect, position);
    }

    @Override
    public void onSegmentsDropped(SegmentsDroppedDecoder effect, long position) {
        logStart.restore(effect);
    }

    @Override
    public void onBatchAgreed(BatchAgreedDecoder effect, long position) {
        // A cluster node's replication progress is not part of the broker's state.
    }

    @Override
    public void onBatchLinked(BatchLinkedDecoder effect, long position) {
        // Only the Raft log has it, so this release has not written the journal.
        throw unknownEffect(EffectType.BATCH_LINKED.id(), position);
    }

    static IllegalStateException unknownEffect(int type, long position) {
        return new IllegalStateException(
                "journal was written by a newer version: recordType=" + type + " position=" + position);
    }

    @Override
    public void onNumbersGiven(NumbersGivenDecoder effect, long position) {
        numbers.resumeAfter(effect.lastMessage());
        numbers.resumeAfter(effect.lastCoarseMessage());
        destinations.tables().resumeAfter((int) effect.lastDestination());
        logStart.restore(effect);
    }

    @Override
    public void onProducerAdvanced(ProducerAdvancedDecoder effect, long position) {
        duplicateDetector.advance(effect.producerId(), effect.sequence(), position);
    }

    @Override
    public void onTransactionCommitted(TransactionCommittedDecoder effect, long position) {
        duplicateDetector.advance(effect.producerId(), effect.sequence(), position);
    }

    @Override
    public void onSequenceRejected(SequenceRejectedDecoder effect, long position) {
        duplicateDetector.recover(effect, position);
    }

    @Override
    public void onProducerForgotten(ProducerForgottenDecoder effect, long position) {
        duplicateDetector.forget(effect.producerId());
    }

    @Override
    public void onDuplicateIdsAdded(DuplicateIdsAddedDecoder effect, long position) {
        destinations.duplicateIds().restore(effect, position);
    }

    @Override
    public void onShardMapSet(ShardMapSetDecoder effect, long position) {
        destinations.shards().restore(effect, position);
    }

    @Override
    public void onDefinitionChanged(DefinitionChangedDecoder effect, long position) {
        destinations.shards().changes().restore(effect, position);
    }

    @Override
    public void onShardTaskSet(ShardTaskSetDecoder effect, long position) {
        destinations.shards().task().restore(effect, position);
    }

    @Override
    public void onBrokerIdSet(BrokerIdSetDecoder effect, long position) {
        identity.restore(effect, position);
    }

    @Override
    public void onSiteStateSet(SiteStateSetDecoder effect, long position) {
        site.restore(effect, position);
    }

    @Override
    public void onSiteMarked(SiteMarkedDecoder effect, long position) {
        site.restore(effect, position);
    }

    @Override
    public void onLogSpooled(LogSpooledDecoder effect, long position) {
        site.restore(effect, position);
    }

    @Override
    public void onShardCutSet(ShardCutSetDecoder effect, long position) {
        site.restore(effect, position);
    }

    @Override
    public void onHandoverTaken(HandoverTakenDecoder effect, long position) {
        numbers.resumeAfter(effect.batch());
        destinations.shards().outgoing().restore(effect, position);
    }

    @Override
    public void onHandoverReceived(HandoverReceivedDecoder effect, long position) {
        numbers.resumeAfter(effect.last());
        destinations.shards().incoming().restore(effect, position);
    }

    @Override
    public void onScheduleCreated(ScheduleCreatedDecoder effect, long position) {
        numbers.resumeAfter(effect.schedule());
        schedules.restore(effect, position);
    }

    @Override
    public void onScheduleDeleted(ScheduleDeletedDecoder effect, long position) {
        schedules.restore(effect);
    }

    @Override
    public void onPropertiesSet(PropertiesSetDecoder effect, long position) {
        SortedMap<String, String> values = new TreeMap<>();
        for (PropertiesSetDecoder.PropertiesDecoder property : effect.properties()) {
            String key = property.key();
            values.put(key, property.value());
        }
        destinations.tables().setProperties((int) effect.destination(), new DestinationProperties(values));
    }

    @Override
    public void onQueuedMessages(int type, DirectBuffer buffer, int offset, long position) {
        record.wrap(type, buffer, offset);
        int lastIndex = record.count() - 1;
        numbers.resumeAfter(record.number() + lastIndex);
        if (record.sequence() != 0) {
            duplicateDetector.advance(record.producerId(), record.sequence() + lastIndex, position);
        }
        if (!record.isSpilled()) {
            do {
                restoreMessage(position);
            } while (record.next());
        }
    }

    private void restoreMessage(long position) {
        message.wrap(record.buffer(), record.offset(), record.length());
        long number = record.number();
        int priority = message.priority();
        long group = groups.groupOf(message);
        int size = ExternalBody.sizeOf(record.buffer(), record.offset(), record.length());
        bodies.restoreReference(record);
        MessageTargets targets = record.targets();
        for (int i = 0; i < targets.count(); i++) {
            int traits = QueueEntryAttributes.of(targets.count(), false, targets.deliveryCount(i));
            long dueMs = targets.dueMs(i, message.dueMs());
            MessageQueue queue = queue(targets.queue(i));
            queue.recovery().restore(number, position, size, priority, message.expirationMs(), dueMs, traits);
            queue.recovery().restoreHistory(number, priority, targets.history(i));
            if (group != MessageGroupKey.NONE) {
                queue.recovery().restoreGroup(number, priority, group);
            }
        }
    }

    @Override
    public void onMessagesIndexed(MessagesIndexedDecoder run, long position) {
        int length = run.entriesLength();
        int start = run.limit() + MessagesIndexedDecoder.entriesHeaderLength();
        packed.copy(run.buffer(), start, length, run.count(), ChunkSummaryFields.read(run));
        queue((int) run.queue()).recovery().restore(run.priority(), packed);
    }

    /** Returns the queue with this number, or a placeholder if its creation record has not been read yet. */
    private MessageQueue queue(int number) {
        MessageQueue queue = destinations.queueByNumber(number);
        if (queue == null) {
            queue = unknownQueues.get(number);
        }
        if (queue == null) {
            queue = MessageQueue.unserved(number, "number " + number, destinations.queueMemory());
            unknownQueues.put(number, queue);
        }
        return queue;
    }

    @Override
    public void onMessagesRemoved(MessagesRemovedDecoder effect, long position) {
        MessageQueue queue = queue((int) effect.queue());
        for (MessagesRemovedDecoder.NumbersDecoder removed : effect.numbers()) {
            queue.recovery().removeNumber(removed.number());
        }
    }

    @Override
    public void onMessagesReturned(MessagesReturnedDecoder effect, long position) {
        MessageQueue queue = queue((int) effect.queue());
        for (MessagesReturnedDecoder.MessagesDecoder returned : effect.messages()) {
            int history = DeliveryHistory.of(returned.deliveryCount(), returned.firstUncounted() == 1);
            queue.recovery().restoreRequeued(returned.number(), history, returned.dueMs());
        }
    }

    @Override
    public void onDestinationCreated(DestinationCreatedDecoder effect, long position) {
        int number = (int) effect.destination();
        destinations.tables().setOrigin(number, DestinationOrigin.of(effect));
        if (effect.kind() == Kind.QUEUE) {
            adoptPlaceholder(destinations.tables().addQueue(number, effect.name(), position));
        } else {
            destinations.tables().addTopic(number, effect.name(), position);
        }
        destinations.creators().set(number, effect.creator());
    }

    @Override
    public void onSubscriptionCreated(SubscriptionCreatedDecoder effect, long position) {
        int number = (int) effect.queue();
        Topic topic = destinations.topicByNumber((int) effect.topic());
        boolean isShared = effect.shared() == 1;
        boolean isNoLocal = effect.noLocal() == 1;
        String clientId = effect.clientId();
        SubscriptionKey key = new SubscriptionKey(clientId, effect.name());
        String selector = effect.selector();
        // Subscriptions of an unknown topic are skipped: its record follows, and theirs are repeated after it.
        if (topic != null) {
            SubscriptionDefinition definition =
                    new SubscriptionDefinition(topic, SelectorTextParser.restore(selector), isShared, isNoLocal);
            adoptPlaceholder(destinations
                    .tables()
                    .addSubscription(number, key, definition, position)
                    .queue());
            destinations.creators().set(number, effect.creator());
        }
    }

    private void adoptPlaceholder(MessageQueue queue) {
        MessageQueue former = unknownQueues.remove(queue.number());
        if (former != null) {
            queue.recovery().adopt(former);
        }
    }

    private void dropPlaceholder(int number) {
        MessageQueue placeholder = unknownQueues.remove(number);
        if (placeholder != null) {
            placeholder.retire();
        }
    }

    @Override
    public void onSubscriptionDeleted(SubscriptionDeletedDecoder effect, long position) {
        int number = (int) effect.queue();
        dropPlaceholder(number);
        destinations.tables().removeSubscription(number);
    }

    @Override
    public void onDestinationDeleted(DestinationDeletedDecoder effect, long position) {
        int number = (int) effect.destination();
        dropPlaceholder(number);
        destinations.tables().removeDestination(number);
    }

    @Override
    public void onDeliveryRangesSet(DeliveryRangesSetDecoder effect, long position) {
        (effect.flagged() == 1 ? flags.flagged() : flags.bounds()).restore(effect, position);
    }

    @Override
    public void onConsumersAttached(ConsumersAttachedDecoder effect, long position) {
        queue((int) effect.queue())
                .awaitedHolders()
                .add(new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()));
    }

    @Override
    public void onConsumersDetached(ConsumersDetachedDecoder effect, long position) {
        queue((int) effect.queue())
                .awaitedHolders()
                .remove(new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()));
    }

    /** The queues without a creation record. They occur only in a journal that has lost records. */
    List<MessageQueue> unknownQueues() {
        return List.copyOf(unknownQueues.values());
    }

    /** Frees what the leader has freed without a record, once a replica's log starts at a position. */
    void forgetBefore(long position) {
        largeTransactions.forgetBefore(position);
        destinations.durableQueues().forEach(queue -> queue.recovery().shrinkIfEmpty());
        // A detachment that follows the deletion of its queue leaves an empty placeholder.
        for (MessageQueue queue : unknownQueues()) {
            if (queue.messageCount() == 0 && queue.awaitedHolders().isEmpty()) {
                dropPlaceholder(queue.number());
            }
        }
    }

    /** Completes the queues, producers and transactions after the last effect. */
    void finish(long checkpointPosition, long nowMs) {
        destinations.durableQueues().forEach(queue -> queue.recovery().finishRecovery(nowMs));
        destinations.duplicateIds().finishRecovery();
        duplicateDetector.abandonAll();
        branches.finish(destinations::queueByNumber, nowMs);
        largeTransactions.finish(checkpointPosition);
        numbers.resumeAfter(history.lastRecovered());
    }
}
