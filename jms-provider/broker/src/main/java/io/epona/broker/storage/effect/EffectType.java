package io.epona.broker.storage.effect;

import io.epona.broker.effects.BatchAgreedDecoder;
import io.epona.broker.effects.BatchLinkedDecoder;
import io.epona.broker.effects.BodyChunkAddedDecoder;
import io.epona.broker.effects.BodyDeletedDecoder;
import io.epona.broker.effects.BodyIndexedDecoder;
import io.epona.broker.effects.BodyReferencedDecoder;
import io.epona.broker.effects.BranchAcknowledgedDecoder;
import io.epona.broker.effects.BranchCompletedDecoder;
import io.epona.broker.effects.BranchForgottenDecoder;
import io.epona.broker.effects.BranchPendingDecoder;
import io.epona.broker.effects.BranchPreparedDecoder;
import io.epona.broker.effects.BranchSentDecoder;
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
import io.epona.broker.effects.HistoryArchivedDecoder;
import io.epona.broker.effects.HistoryCommittedDecoder;
import io.epona.broker.effects.HistoryDeletedDecoder;
import io.epona.broker.effects.HistoryIndexedDecoder;
import io.epona.broker.effects.HistoryRescheduledDecoder;
import io.epona.broker.effects.HistoryRetainedDecoder;
import io.epona.broker.effects.HistoryTruncatedDecoder;
import io.epona.broker.effects.LogSpooledDecoder;
import io.epona.broker.effects.MessageAddedDecoder;
import io.epona.broker.effects.MessageBatchDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageRelocatedDecoder;
import io.epona.broker.effects.MessagesIndexedDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.effects.MessagesReturnedDecoder;
import io.epona.broker.effects.NumbersGivenDecoder;
import io.epona.broker.effects.PendingAddedDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.effects.PendingIndexedDecoder;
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
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.agrona.DirectBuffer;

/**
 * The catalogue of effects, with an entry for each message of {@code epona-effects.xml}, in the order of their numbers.
 * An entry declares the record type, the version that introduced it, its {@link MessageRole}, and how it is decoded and
 * passed to an {@link EffectHandler}.
 *
 * <p>Switch over it only in an expression without a default, so that a new entry does not compile until it is handled.
 */
public enum EffectType {
    DESTINATION_CREATED(
            DestinationCreatedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new DestinationCreatedDecoder()::wrapAndApplyHeader, handler::onDestinationCreated)),
    SUBSCRIPTION_CREATED(
            SubscriptionCreatedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new SubscriptionCreatedDecoder()::wrapAndApplyHeader, handler::onSubscriptionCreated)),
    SUBSCRIPTION_DELETED(
            SubscriptionDeletedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new SubscriptionDeletedDecoder()::wrapAndApplyHeader, handler::onSubscriptionDeleted)),
    MESSAGE_ADDED(MessageAddedDecoder.TEMPLATE_ID, 6, MessageRole.QUEUED, handler -> handler::onQueuedMessages),
    MESSAGES_REMOVED(
            MessagesRemovedDecoder.TEMPLATE_ID,
            6,
            MessageRole.REMOVAL,
            handler -> decode(new MessagesRemovedDecoder()::wrapAndApplyHeader, handler::onMessagesRemoved)),
    TRANSACTION_COMMITTED(
            TransactionCommittedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new TransactionCommittedDecoder()::wrapAndApplyHeader, handler::onTransactionCommitted)),
    SEQUENCE_REJECTED(
            SequenceRejectedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new SequenceRejectedDecoder()::wrapAndApplyHeader, handler::onSequenceRejected)),
    PRODUCER_FORGOTTEN(
            ProducerForgottenDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new ProducerForgottenDecoder()::wrapAndApplyHeader, handler::onProducerForgotten)),
    CONSUMERS_ATTACHED(
            ConsumersAttachedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new ConsumersAttachedDecoder()::wrapAndApplyHeader, handler::onConsumersAttached)),
    CONSUMERS_DETACHED(
            ConsumersDetachedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new ConsumersDetachedDecoder()::wrapAndApplyHeader, handler::onConsumersDetached)),
    MESSAGE_RELOCATED(MessageRelocatedDecoder.TEMPLATE_ID, 6, MessageRole.QUEUED, handler -> handler::onQueuedMessages),
    NUMBERS_GIVEN(
            NumbersGivenDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new NumbersGivenDecoder()::wrapAndApplyHeader, handler::onNumbersGiven)),
    PRODUCER_ADVANCED(
            ProducerAdvancedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new ProducerAdvancedDecoder()::wrapAndApplyHeader, handler::onProducerAdvanced)),
    MESSAGES_INDEXED(
            MessagesIndexedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            Store.CHECKPOINT,
            handler -> decode(new MessagesIndexedDecoder()::wrapAndApplyHeader, handler::onMessagesIndexed)),
    MESSAGES_RETURNED(
            MessagesReturnedDecoder.TEMPLATE_ID,
            6,
            MessageRole.REQUEUE,
            handler -> decode(new MessagesReturnedDecoder()::wrapAndApplyHeader, handler::onMessagesReturned)),
    PENDING_ADDED(
            PendingAddedDecoder.TEMPLATE_ID,
            6,
            MessageRole.PENDING,
            handler -> handler.largeTransactions()::onPendingAdded),
    PENDING_INDEXED(
            PendingIndexedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            Store.CHECKPOINT,
            handler -> decode(
                    new PendingIndexedDecoder()::wrapAndApplyHeader, handler.largeTransactions()::onPendingIndexed)),
    PENDING_COMMITTED(
            PendingCommittedDecoder.TEMPLATE_ID,
            6,
            MessageRole.COMMIT,
            handler -> decode(
                    new PendingCommittedDecoder()::wrapAndApplyHeader,
                    handler.largeTransactions()::onPendingCommitted)),
    DESTINATION_DELETED(
            DestinationDeletedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new DestinationDeletedDecoder()::wrapAndApplyHeader, handler::onDestinationDeleted)),
    MESSAGE_BATCH(MessageBatchDecoder.TEMPLATE_ID, 10, MessageRole.QUEUED, handler -> handler::onQueuedMessages),
    BRANCH_SENT(
            BranchSentDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new BranchSentDecoder()::wrapAndApplyHeader, handler.branches()::onBranchSent)),
    BRANCH_ACKNOWLEDGED(
            BranchAcknowledgedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(
                    new BranchAcknowledgedDecoder()::wrapAndApplyHeader, handler.branches()::onBranchAcknowledged)),
    BRANCH_PREPARED(
            BranchPreparedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new BranchPreparedDecoder()::wrapAndApplyHeader, handler.branches()::onBranchPrepared)),
    BRANCH_COMPLETED(
            BranchCompletedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new BranchCompletedDecoder()::wrapAndApplyHeader, handler.branches()::onBranchCompleted)),
    BRANCH_FORGOTTEN(
            BranchForgottenDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new BranchForgottenDecoder()::wrapAndApplyHeader, handler.branches()::onBranchForgotten)),
    BRANCH_PENDING(
            BranchPendingDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new BranchPendingDecoder()::wrapAndApplyHeader, handler.branches()::onBranchPending)),
    PROPERTIES_SET(
            PropertiesSetDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new PropertiesSetDecoder()::wrapAndApplyHeader, handler::onPropertiesSet)),
    SCHEDULE_CREATED(
            ScheduleCreatedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new ScheduleCreatedDecoder()::wrapAndApplyHeader, handler::onScheduleCreated)),
    SCHEDULE_DELETED(
            ScheduleDeletedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new ScheduleDeletedDecoder()::wrapAndApplyHeader, handler::onScheduleDeleted)),
    SHARD_MAP_SET(
            ShardMapSetDecoder.TEMPLATE_ID,
            12,
            MessageRole.NONE,
            handler -> decode(new ShardMapSetDecoder()::wrapAndApplyHeader, handler::onShardMapSet)),
    DUPLICATE_IDS_ADDED(
            DuplicateIdsAddedDecoder.TEMPLATE_ID,
            13,
            MessageRole.NONE,
            handler -> decode(new DuplicateIdsAddedDecoder()::wrapAndApplyHeader, handler::onDuplicateIdsAdded)),
    BATCH_AGREED(
            BatchAgreedDecoder.TEMPLATE_ID,
            6,
            MessageRole.NONE,
            handler -> decode(new BatchAgreedDecoder()::wrapAndApplyHeader, handler::onBatchAgreed)),
    FORMAT_ACTIVATED(
            FormatActivatedDecoder.TEMPLATE_ID,
            7,
            MessageRole.NONE,
            handler -> decode(new FormatActivatedDecoder()::wrapAndApplyHeader, handler::onFormatActivated)),
    BATCH_LINKED(
            BatchLinkedDecoder.TEMPLATE_ID,
            8,
            MessageRole.NONE,
            Store.RAFT_LOG,
            handler -> decode(new BatchLinkedDecoder()::wrapAndApplyHeader, handler::onBatchLinked)),
    SEGMENTS_DROPPED(
            SegmentsDroppedDecoder.TEMPLATE_ID,
            7,
            MessageRole.NONE,
            handler -> decode(new SegmentsDroppedDecoder()::wrapAndApplyHeader, handler::onSegmentsDropped)),
    HISTORY_RESCHEDULED(
            HistoryRescheduledDecoder.TEMPLATE_ID,
            7,
            MessageRole.NONE,
            handler -> decode(
                    new HistoryRescheduledDecoder()::wrapAndApplyHeader, handler.history()::onHistoryRescheduled)),
    HISTORY_DELETED(
            HistoryDeletedDecoder.TEMPLATE_ID,
            7,
            MessageRole.NONE,
            handler -> decode(new HistoryDeletedDecoder()::wrapAndApplyHeader, handler.history()::onHistoryDeleted)),
    HISTORY_COMMITTED(
            HistoryCommittedDecoder.TEMPLATE_ID,
            7,
            MessageRole.NONE,
            handler ->
                    decode(new HistoryCommittedDecoder()::wrapAndApplyHeader, handler.history()::onHistoryCommitted)),
    HISTORY_RETAINED(
            HistoryRetainedDecoder.TEMPLATE_ID,
            9,
            MessageRole.NONE,
            handler -> decode(new HistoryRetainedDecoder()::wrapAndApplyHeader, handler.archive()::onHistoryRetained)),
    HISTORY_ARCHIVED(
            HistoryArchivedDecoder.TEMPLATE_ID,
            9,
            MessageRole.ARCHIVED,
            handler -> decode(new HistoryArchivedDecoder()::wrapAndApplyHeader, handler.archive()::onHistoryArchived)),
    HISTORY_TRUNCATED(
            HistoryTruncatedDecoder.TEMPLATE_ID,
            9,
            MessageRole.NONE,
            handler ->
                    decode(new HistoryTruncatedDecoder()::wrapAndApplyHeader, handler.archive()::onHistoryTruncated)),
    HISTORY_INDEXED(
            HistoryIndexedDecoder.TEMPLATE_ID,
            9,
            MessageRole.NONE,
            Store.CHECKPOINT,
            handler -> decode(new HistoryIndexedDecoder()::wrapAndApplyHeader, handler.archive()::onHistoryIndexed)),
    BODY_CHUNK_ADDED(
            BodyChunkAddedDecoder.TEMPLATE_ID,
            15,
            MessageRole.NONE,
            handler -> decode(new BodyChunkAddedDecoder()::wrapAndApplyHeader, handler.bodies()::onBodyChunkAdded)),
    BODY_REFERENCED(
            BodyReferencedDecoder.TEMPLATE_ID,
            15,
            MessageRole.NONE,
            handler -> decode(new BodyReferencedDecoder()::wrapAndApplyHeader, handler.bodies()::onBodyReferenced)),
    BODY_DELETED(
            BodyDeletedDecoder.TEMPLATE_ID,
            15,
            MessageRole.NONE,
            handler -> decode(new BodyDeletedDecoder()::wrapAndApplyHeader, handler.bodies()::onBodyDeleted)),
    BODY_INDEXED(
            BodyIndexedDecoder.TEMPLATE_ID,
            15,
            MessageRole.NONE,
            Store.CHECKPOINT,
            handler -> decode(new BodyIndexedDecoder()::wrapAndApplyHeader, handler.bodies()::onBodyIndexed)),
    HANDOVER_TAKEN(
            HandoverTakenDecoder.TEMPLATE_ID,
            19,
            MessageRole.NONE,
            handler -> decode(new HandoverTakenDecoder()::wrapAndApplyHeader, handler::onHandoverTaken)),
    HANDOVER_RECEIVED(
            HandoverReceivedDecoder.TEMPLATE_ID,
            19,
            MessageRole.NONE,
            handler -> decode(new HandoverReceivedDecoder()::wrapAndApplyHeader, handler::onHandoverReceived)),
    DEFINITION_CHANGED(
            DefinitionChangedDecoder.TEMPLATE_ID,
            19,
            MessageRole.NONE,
            handler -> decode(new DefinitionChangedDecoder()::wrapAndApplyHeader, handler::onDefinitionChanged)),
    SHARD_TASK_SET(
            ShardTaskSetDecoder.TEMPLATE_ID,
            20,
            MessageRole.NONE,
            handler -> decode(new ShardTaskSetDecoder()::wrapAndApplyHeader, handler::onShardTaskSet)),
    SITE_STATE_SET(
            SiteStateSetDecoder.TEMPLATE_ID,
            21,
            MessageRole.NONE,
            handler -> decode(new SiteStateSetDecoder()::wrapAndApplyHeader, handler::onSiteStateSet)),
    SITE_MARKED(
            SiteMarkedDecoder.TEMPLATE_ID,
            21,
            MessageRole.NONE,
            handler -> decode(new SiteMarkedDecoder()::wrapAndApplyHeader, handler::onSiteMarked)),
    LOG_SPOOLED(
            LogSpooledDecoder.TEMPLATE_ID,
            21,
            MessageRole.NONE,
            handler -> decode(new LogSpooledDecoder()::wrapAndApplyHeader, handler::onLogSpooled)),
    SHARD_CUT_SET(
            ShardCutSetDecoder.TEMPLATE_ID,
            21,
            MessageRole.NONE,
            handler -> decode(new ShardCutSetDecoder()::wrapAndApplyHeader, handler::onShardCutSet)),
    DELIVERY_RANGES_SET(
            DeliveryRangesSetDecoder.TEMPLATE_ID,
            23,
            MessageRole.NONE,
            handler -> decode(new DeliveryRangesSetDecoder()::wrapAndApplyHeader, handler::onDeliveryRangesSet)),
    BROKER_ID_SET(
            BrokerIdSetDecoder.TEMPLATE_ID,
            25,
            MessageRole.NONE,
            handler -> decode(new BrokerIdSetDecoder()::wrapAndApplyHeader, handler::onBrokerIdSet));

    private static final EffectType[] BY_ID = indexById();

    private final int id;
    private final int sinceVersion;
    private final MessageRole role;
    private final Store store;
    private final Function<EffectHandler, Decoding> decoding;
    private final String schemaName;

    /** Where an effect is written. Checkpoints and the Raft log also repeat effects of the log. */
    private enum Store {
        LOG,
        CHECKPOINT,
        RAFT_LOG
    }

    /** Decodes records of one type, and passes them to a handler. Not thread-safe. */
    @FunctionalInterface
    interface Decoding {
        void apply(int type, DirectBuffer buffer, int offset, long position);
    }

    /** The method that all generated decoders have, although they share no interface. */
    @FunctionalInterface
    private interface Decoder<D> {
        D wrapAndApplyHeader(DirectBuffer buffer, int offset, MessageHeaderDecoder header);
    }

    EffectType(int id, int sinceVersion, MessageRole role, Function<EffectHandler, Decoding> decoding) {
        this(id, sinceVersion, role, Store.LOG, decoding);
    }

    EffectType(int id, int sinceVersion, MessageRole role, Store store, Function<EffectHandler, Decoding> decoding) {
        this.id = id;
        this.sinceVersion = sinceVersion;
        this.role = role;
        this.store = store;
        this.decoding = decoding;
        schemaName = camelCase(name());
    }

    private static <D> Decoding decode(Decoder<D> decoder, ObjLongConsumer<D> target) {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        return (_, buffer, offset, position) ->
                target.accept(decoder.wrapAndApplyHeader(buffer, offset, header), position);
    }

    private static String camelCase(String constant) {
        StringBuilder name = new StringBuilder();
        for (String word : constant.split("_")) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }

    private static EffectType[] indexById() {
        EffectType[] byId = {};
        for (EffectType type : values()) {
            byId = Arrays.copyOf(byId, Math.max(byId.length, type.id + 1));
            byId[type.id] = type;
        }
        return byId;
    }

    /** The effect with this record type; null if this release has none. */
    public static EffectType of(int id) {
        return id >= 0 && id < BY_ID.length ? BY_ID[id] : null;
    }

    /** The role of a record type; {@link MessageRole#NONE} if this release does not know the type. */
    public static MessageRole roleOf(int id) {
        EffectType type = of(id);
        return type == null ? MessageRole.NONE : type.role;
    }

    /** The type in the record's header, which is also the SBE template id. */
    public int id() {
        return id;
    }

    /** The first version of the schema in which the effect may be written. */
    public int sinceVersion() {
        return sinceVersion;
    }

    /** The name in the schema, which the tools show, such as {@code MessageAdded}. */
    public String schemaName() {
        return schemaName;
    }

    /** False for an effect that only a checkpoint or the Raft log contains. */
    public boolean isInLog() {
        return store == Store.LOG;
    }

    /** Whether the effect contains messages, or a part of one. */
    boolean hasMessages() {
        return switch (role) {
            case QUEUED, PENDING, ARCHIVED -> true;
            case COMMIT, REMOVAL, REQUEUE, NONE -> this == BRANCH_SENT || this == BODY_CHUNK_ADDED;
        };
    }

    Decoding newDecoding(EffectHandler handler) {
        return decoding.apply(handler);
    }
}
