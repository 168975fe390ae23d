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
import io.epona.broker.effects.MessagesIndexedDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.effects.MessagesReturnedDecoder;
import io.epona.broker.effects.NumbersGivenDecoder;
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
import org.agrona.DirectBuffer;

/**
 * Receives decoded effects from an {@link EffectReader}. A decoder is valid only during the call. The position is that
 * of the record in the log, or 0 in a checkpoint.
 *
 * <p>No method has a default, and there is no adapter class: recovery and dump must not compile until they handle a new
 * effect.
 */
public interface EffectHandler {
    /** A record with the role {@link MessageRole#QUEUED}, for {@link JournalMessageRecord} to decode. */
    void onQueuedMessages(int type, DirectBuffer buffer, int offset, long position);

    void onDestinationCreated(DestinationCreatedDecoder effect, long position);

    void onSubscriptionCreated(SubscriptionCreatedDecoder effect, long position);

    void onSubscriptionDeleted(SubscriptionDeletedDecoder effect, long position);

    void onMessagesRemoved(MessagesRemovedDecoder effect, long position);

    void onTransactionCommitted(TransactionCommittedDecoder effect, long position);

    void onSequenceRejected(SequenceRejectedDecoder effect, long position);

    void onProducerForgotten(ProducerForgottenDecoder effect, long position);

    void onDeliveryRangesSet(DeliveryRangesSetDecoder effect, long position);

    void onConsumersAttached(ConsumersAttachedDecoder effect, long position);

    void onConsumersDetached(ConsumersDetachedDecoder effect, long position);

    void onNumbersGiven(NumbersGivenDecoder effect, long position);

    void onProducerAdvanced(ProducerAdvancedDecoder effect, long position);

    void onMessagesIndexed(MessagesIndexedDecoder effect, long position);

    void onMessagesReturned(MessagesReturnedDecoder effect, long position);

    void onDestinationDeleted(DestinationDeletedDecoder effect, long position);

    void onPropertiesSet(PropertiesSetDecoder effect, long position);

    void onScheduleCreated(ScheduleCreatedDecoder effect, long position);

    void onScheduleDeleted(ScheduleDeletedDecoder effect, long position);

    void onShardMapSet(ShardMapSetDecoder effect, long position);

    void onDefinitionChanged(DefinitionChangedDecoder effect, long position);

    void onShardTaskSet(ShardTaskSetDecoder effect, long position);

    void onBrokerIdSet(BrokerIdSetDecoder effect, long position);

    void onSiteStateSet(SiteStateSetDecoder effect, long position);

    void onSiteMarked(SiteMarkedDecoder effect, long position);

    void onLogSpooled(LogSpooledDecoder effect, long position);

    void onShardCutSet(ShardCutSetDecoder effect, long position);

    void onHandoverTaken(HandoverTakenDecoder effect, long position);

    void onHandoverReceived(HandoverReceivedDecoder effect, long position);

    void onDuplicateIdsAdded(DuplicateIdsAddedDecoder effect, long position);

    void onBatchAgreed(BatchAgreedDecoder effect, long position);

    void onFormatActivated(FormatActivatedDecoder effect, long position);

    void onBatchLinked(BatchLinkedDecoder effect, long position);

    void onSegmentsDropped(SegmentsDroppedDecoder effect, long position);

    LargeTransactions largeTransactions();

    Branches branches();

    History history();

    Archive archive();

    Bodies bodies();

    /** The effects for large transactions. */
    interface LargeTransactions {
        /** The arguments are those of {@link JournalMessageRecord#wrap(int, DirectBuffer, int)}, and the position. */
        void onPendingAdded(int type, DirectBuffer buffer, int offset, long position);

        void onPendingIndexed(PendingIndexedDecoder effect, long position);

        void onPendingCommitted(PendingCommittedDecoder effect, long position);
    }

    /** The effects for XA branches. */
    interface Branches {
        void onBranchSent(BranchSentDecoder effect, long position);

        void onBranchAcknowledged(BranchAcknowledgedDecoder effect, long position);

        void onBranchPrepared(BranchPreparedDecoder effect, long position);

        void onBranchCompleted(BranchCompletedDecoder effect, long position);

        void onBranchForgotten(BranchForgottenDecoder effect, long position);

        void onBranchPending(BranchPendingDecoder effect, long position);
    }

    /** The effects for the changes that a replay must know of. */
    interface History {
        void onHistoryRescheduled(HistoryRescheduledDecoder effect, long position);

        void onHistoryDeleted(HistoryDeletedDecoder effect, long position);

        void onHistoryCommitted(HistoryCommittedDecoder effect, long position);
    }

    /** The effects for retention. */
    interface Archive {
        void onHistoryRetained(HistoryRetainedDecoder effect, long position);

        void onHistoryArchived(HistoryArchivedDecoder effect, long position);

        void onHistoryTruncated(HistoryTruncatedDecoder effect, long position);

        void onHistoryIndexed(HistoryIndexedDecoder effect, long position);
    }

    /** The effects for external bodies. */
    interface Bodies {
        void onBodyChunkAdded(BodyChunkAddedDecoder effect, long position);

        void onBodyReferenced(BodyReferencedDecoder effect, long position);

        void onBodyDeleted(BodyDeletedDecoder effect, long position);

        void onBodyIndexed(BodyIndexedDecoder effect, long position);
    }
}
