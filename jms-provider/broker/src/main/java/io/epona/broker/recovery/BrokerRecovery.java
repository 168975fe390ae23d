package io.epona.broker.recovery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.schedule.CronScheduleRegistry;
import io.epona.broker.effects.BatchAgreedDecoder;
import io.epona.broker.effects.ConsumersAttachedDecoder;
import io.epona.broker.effects.ConsumersDetachedDecoder;
import io.epona.broker.effects.DestinationCreatedDecoder;
import io.epona.broker.effects.DestinationDeletedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageAddedDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageRelocatedDecoder;
import io.epona.broker.effects.MessagesIndexedDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.effects.MessagesReturnedDecoder;
import io.epona.broker.effects.NumbersGivenDecoder;
import io.epona.broker.effects.ProducerAdvancedDecoder;
import io.epona.broker.effects.ProducerForgottenDecoder;
import io.epona.broker.effects.PropertiesSetDecoder;
import io.epona.broker.effects.SequenceRejectedDecoder;
import io.epona.broker.effects.SubscriptionCreatedDecoder;
import io.epona.broker.effects.SubscriptionDeletedDecoder;
import io.epona.broker.effects.TransactionCommittedDecoder;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.message.queue.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PackedEntries;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.batch.MessageBatchRecord;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.CheckpointEffectSink;
import io.epona.broker.storage.effect.ChunkSummaryFields;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageTargets;
import io.epona.broker.storage.effect.UnsupportedJournalFormatException;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.journal.CheckpointReader;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.JournalSegment;
import io.epona.logging.AsyncLogger;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/** Rebuilds the broker's state from the effects in the journal. */
public final class BrokerRecovery implements JournalRecoveryHandler {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BrokerRecovery.class);

    private final DestinationRegistry destinations;
    private final DuplicateSendDetector duplicateDetector;
    private final SentMessageRouter router;
    private final MessageNumberSequence numbers;
    private final XaBranchRecovery branches;
    private final LargeTransactionRecovery largeTransactions;
    private final CronScheduleRegistry schedules;
    private final MessageHistoryMetadata history;
    private final EffectsSchemaVersions versions;
    private final ExternalBodyStore bodies;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final JournalMessageRecord record = new JournalMessageRecord();
    private final MessagesIndexedDecoder messagesIndexed = new MessagesIndexedDecoder();
    private final PackedEntries packed = new PackedEntries();
    private final NumbersGivenDecoder numbersGiven = new NumbersGivenDecoder();
    private final ProducerAdvancedDecoder producerAdvanced = new ProducerAdvancedDecoder();
    private final MessagesRemovedDecoder messagesRemoved = new MessagesRemovedDecoder();
    private final MessagesReturnedDecoder messagesReturned = new MessagesReturnedDecoder();
    private final TransactionCommittedDecoder transactionCommitted = new TransactionCommittedDecoder();
    private final SequenceRejectedDecoder sequenceRejected = new SequenceRejectedDecoder();
    private final ProducerForgottenDecoder producerForgotten = new ProducerForgottenDecoder();
    private final DestinationCreatedDecoder destinationCreated = new DestinationCreatedDecoder();
    private final SubscriptionCreatedDecoder subscriptionCreated = new SubscriptionCreatedDecoder();
    private final SubscriptionDeletedDecoder subscriptionDeleted = new SubscriptionDeletedDecoder();
    private final ConsumersAttachedDecoder consumersAttached = new ConsumersAttachedDecoder();
    private final ConsumersDetachedDecoder consumersDetached = new ConsumersDetachedDecoder();
    private final EncodedMessage message = new EncodedMessage();
    private final MessageGroupReader groups = new MessageGroupReader();
    /**
     * Queues, by number, whose messages precede their creation record. This happens when compaction has rewritten that
     * record at the end of the log and dropped the segment with the original.
     */
    private final Int2ObjectHashMap<MessageQueue> unknownQueues = new Int2ObjectHashMap<>();

    private final ExpectedJournalStart logStart;

    private long checkpointPosition;
    private long checkpointLength;

    /** @param state an empty state */
    public BrokerRecovery(BrokerState state) {
        destinations = state.destinations();
        duplicateDetector = state.duplicateDetector();
        router = state.router();
        numbers = state.numbers();
        schedules = state.schedules();
        history = state.history();
        bodies = state.bodies();
        logStart = state.logStart();
        versions = state.effects().versions();
        largeTransactions = new LargeTransactionRecovery(state.large(), state.bodies(), router);
        branches = new XaBranchRecovery(state.branches(), state.memory(), router, largeTransactions);
    }

    @Override
    public boolean onCheckpoint(CheckpointReader reader) {
        // A checkpoint's records have no log positions, so the first compaction rewrites them.
        CheckpointEffectSink.read(reader, (type, buffer, offset) -> applyOrFail(type, buffer, offset, 0));
        checkpointPosition = reader.position();
        checkpointLength = reader.length();
        return true;
    }

    /** The log position at which the recovered checkpoint began, 0 if there was none. */
    public long checkpointPosition() {
        return checkpointPosition;
    }

    public long checkpointLength() {
        return checkpointLength;
    }

    @Override
    public void onRecord(JournalRecordView view) {
        applyOrFail(view.type(), view.buffer(), view.offset(), view.position());
    }

    @Override
    public void onEnd(JournalSegment oldest) throws JournalCorruptException {
        MissingOldSegmentsCheck check = new MissingOldSegmentsCheck(oldest);
        if (checkpointPosition == 0) {
            check.requireStart(logStart.position(), unknownQueues.values());
        } else {
            check.requireMessages(destinations.durableQueues());
            check.requireBodies(bodies);
        }
    }

    /** Any failure to apply an effect prevents startup, with an error that identifies the effect. */
    private void applyOrFail(int type, DirectBuffer buffer, int offset, long position) {
        UnsupportedJournalFormatException.check(header.wrap(buffer, offset).version());
        try {
            apply(type, buffer, offset, position);
            logStart.onEffect(type, buffer, offset);
        } catch (RuntimeException e) {
            String location = position == 0 ? "checkpoint (without it, the log is read)" : "log";
            throw new IllegalStateException(
                    "cannot apply effect: recordType=" + type + " position=" + position + " in=" + location + " cause="
                            + e.getMessage(),
                    e);
        }
    }

    /**
     * Applies one effect. Effects record absolute state, not deltas, so applying one twice is harmless.
     *
     * @param position the journal position of the record
     */
    void apply(int type, DirectBuffer buffer, int offset, long position) {
        switch (type) {
            case MessageAddedDecoder.TEMPLATE_ID, MessageRelocatedDecoder.TEMPLATE_ID, MessageBatchRecord.TYPE ->
                addMessages(type, buffer, offset, position);
            case MessagesIndexedDecoder.TEMPLATE_ID ->
                restoreRun(messagesIndexed.wrapAndApplyHeader(buffer, offset, header), buffer);
            case MessagesRemovedDecoder.TEMPLATE_ID ->
                removeMessages(messagesRemoved.wrapAndApplyHeader(buffer, offset, header));
            case MessagesReturnedDecoder.TEMPLATE_ID ->
                returnMessages(messagesReturned.wrapAndApplyHeader(buffer, offset, header));
            case NumbersGivenDecoder.TEMPLATE_ID -> {
                numbersGiven.wrapAndApplyHeader(buffer, offset, header);
                router.resumeAfter(numbersGiven.lastMessage());
                router.resumeAfter(numbersGiven.lastCoarseMessage());
                destinations.resumeAfter((int) numbersGiven.lastDestination());
            }
            case ProducerAdvancedDecoder.TEMPLATE_ID -> {
                producerAdvanced.wrapAndApplyHeader(buffer, offset, header);
                duplicateDetector.advance(producerAdvanced.producerId(), producerAdvanced.sequence(), position);
            }
            case TransactionCommittedDecoder.TEMPLATE_ID -> {
                transactionCommitted.wrapAndApplyHeader(buffer, offset, header);
                duplicateDetector.advance(transactionCommitted.producerId(), transactionCommitted.sequence(), position);
            }
            case SequenceRejectedDecoder.TEMPLATE_ID ->
                duplicateDetector.recover(sequenceRejected.wrapAndApplyHeader(buffer, offset, header), position);
            case ProducerForgottenDecoder.TEMPLATE_ID ->
                duplicateDetector.forget(producerForgotten
                        .wrapAndApplyHeader(buffer, offset, header)
                        .producerId());
            case DestinationCreatedDecoder.TEMPLATE_ID ->
                createDestination(destinationCreated.wrapAndApplyHeader(buffer, offset, header), position);
            case SubscriptionCreatedDecoder.TEMPLATE_ID ->
                createSubscription(subscriptionCreated.wrapAndApplyHeader(buffer, offset, header), position);
            case SubscriptionDeletedDecoder.TEMPLATE_ID ->
                deleteSubscription((int) subscriptionDeleted
                        .wrapAndApplyHeader(buffer, offset, header)
                        .queue());
            case DestinationDeletedDecoder.TEMPLATE_ID ->
                deleteDestination((int) new DestinationDeletedDecoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .destination());
            case ConsumersAttachedDecoder.TEMPLATE_ID ->
                attach(consumersAttached.wrapAndApplyHeader(buffer, offset, header));
            case ConsumersDetachedDecoder.TEMPLATE_ID ->
                detach(consumersDetached.wrapAndApplyHeader(buffer, offset, header));
            case PropertiesSetDecoder.TEMPLATE_ID ->
                setProperties(new PropertiesSetDecoder().wrapAndApplyHeader(buffer, offset, header));
            default -> applyOther(type, buffer, offset, position);
        }
    }

    private void applyOther(int type, DirectBuffer buffer, int offset, long position) {
        // A cluster node's replication progress is not part of the broker's state.
        boolean isKnown = type == BatchAgreedDecoder.TEMPLATE_ID
                || type == ExpectedJournalStart.TYPE
                || versions.apply(type, buffer, offset, position)
                || history.apply(type, buffer, offset, position)
                || bodies.apply(type, buffer, offset, position)
                || destinations.shards().apply(type, buffer, offset, position)
                || destinations.duplicateIds().apply(type, buffer, offset, position)
                || schedules.apply(type, buffer, offset, position)
                || branches.apply(type, buffer, offset, position)
                || largeTransactions.apply(type, buffer, offset, position, this::queue);
        if (!isKnown) {
            throw new IllegalStateException(
                    "journal was written by a newer version: recordType=" + type + " position=" + position);
        }
    }

    private void setProperties(PropertiesSetDecoder effect) {
        SortedMap<String, String> values = new TreeMap<>();
        for (PropertiesSetDecoder.PropertiesDecoder property : effect.properties()) {
            String key = property.key();
            values.put(key, property.value());
        }
        destinations.restoreProperties((int) effect.destination(), new DestinationProperties(values));
    }

    private void addMessages(int type, DirectBuffer buffer, int offset, long position) {
        record.wrap(type, buffer, offset);
        int lastIndex = record.count() - 1;
        router.resumeAfter(record.number() + lastIndex);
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
            if (group != MessageGroupKey.NONE) {
                queue.recovery().restoreGroup(number, priority, group);
            }
        }
    }

    private void restoreRun(MessagesIndexedDecoder run, DirectBuffer buffer) {
        int length = run.entriesLength();
        int start = run.limit() + MessagesIndexedDecoder.entriesHeaderLength();
        packed.copy(buffer, start, length, run.count(), ChunkSummaryFields.read(run));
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

    private void removeMessages(MessagesRemovedDecoder effect) {
        MessageQueue queue = queue((int) effect.queue());
        for (MessagesRemovedDecoder.NumbersDecoder removed : effect.numbers()) {
            queue.recovery().removeNumber(removed.number());
        }
    }

    private void returnMessages(MessagesReturnedDecoder effect) {
        MessageQueue queue = queue((int) effect.queue());
        for (MessagesReturnedDecoder.MessagesDecoder returned : effect.messages()) {
            queue.recovery().restoreRequeued(returned.number(), returned.deliveryCount(), returned.dueMs());
        }
    }

    private void createDestination(DestinationCreatedDecoder effect, long position) {
        int number = (int) effect.destination();
        destinations.restoreOrigin(number, DestinationOrigin.of(effect));
        if (effect.kind() == Kind.QUEUE) {
            adoptPlaceholder(destinations.restoreQueue(number, effect.name(), position));
        } else {
            destinations.restoreTopic(number, effect.name(), position);
        }
    }

    private void createSubscription(SubscriptionCreatedDecoder effect, long position) {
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
                    .restoreSubscription(number, key, definition, position)
                    .queue());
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

    private void deleteSubscription(int number) {
        dropPlaceholder(number);
        destinations.restoreSubscriptionDeletion(number);
    }

    private void deleteDestination(int number) {
        dropPlaceholder(number);
        destinations.restoreDestinationDeletion(number);
    }

    private void attach(ConsumersAttachedDecoder effect) {
        queue((int) effect.queue())
                .awaitedHolders()
                .add(new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()));
    }

    private void detach(ConsumersDetachedDecoder effect) {
        queue((int) effect.queue())
                .awaitedHolders()
                .remove(new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow()));
    }

    /** The queues without a creation record. They occur only in a journal that has lost records. */
    public List<MessageQueue> unknownQueues() {
        return List.copyOf(unknownQueues.values());
    }

    /** Called after the whole journal is read. */
    public void finish(long nowMs) {
        for (MessageQueue queue : unknownQueues.values()) {
            if (queue.messageCount() > 0) {
                LOGGER.warn("messages of an unknown queue: number={} count={}", queue.number(), queue.messageCount());
            }
        }
        destinations.durableQueues().forEach(queue -> queue.recovery().finishRecovery(nowMs));
        destinations.duplicateIds().finishRecovery();
        duplicateDetector.abandonAll();
        branches.finish(destinations::queueByNumber, nowMs);
        largeTransactions.finish(checkpointPosition);
        router.resumeAfter(history.lastRecovered());
        numbers.advanceTo(nowMs);
    }
}
