package io.epona.tools.inspect;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** The rows of all effects. A component is a column of {@code epona journal dump}. */
final class EffectRows {
    private EffectRows() {}

    /** Ids are random 64-bit values, which many JSON parsers cannot represent as numbers. */
    static String hex(long id) {
        return HexFormat.of().toHexDigits(id);
    }

    /** @param origin null if the destination was declared */
    record DestinationCreated(
            long destination,
            String kind,
            @Column(omit = IF_NULL) String origin,
            String name,
            @Column(omit = IF_NULL) String creator)
            implements EffectRow {}

    record DestinationDeleted(long destination) implements EffectRow {}

    record PropertiesSet(long destination, Map<String, String> properties) implements EffectRow {}

    record SubscriptionCreated(
            long queue,
            long topic,
            @Column("shared") boolean isShared,
            @Column("noLocal") boolean isNoLocal,
            String clientId,
            String name,
            String selector,
            @Column(omit = IF_NULL) String creator)
            implements EffectRow {
        @Override
        public List<Long> queueNumbers() {
            return List.of(queue);
        }
    }

    record SubscriptionDeleted(long queue) implements EffectRow {
        @Override
        public List<Long> queueNumbers() {
            return List.of(queue);
        }
    }

    record ScheduleCreated(long schedule, String name, String cron, String zone, String destination)
            implements EffectRow {}

    record ScheduleDeleted(long schedule) implements EffectRow {}

    record ShardMapSet(
            long shard, @Column(omit = Column.Omit.IF_EMPTY) long restoredFromMs, String map) implements EffectRow {}

    record DefinitionChanged(long timeUs, long subject, long change, String clientId, String name)
            implements EffectRow {}

    record BrokerIdSet(long brokerId) implements EffectRow {}

    record ShardTaskSet(String task) implements EffectRow {}

    record SiteStateSet(long deploymentId, long siteId, String role, long epoch, long forcedSequence)
            implements EffectRow {}

    record SiteMarked(long sequence, long markedMs, long droppedSequence, long acknowledgedSequence)
            implements EffectRow {}

    record LogSpooled(long sequence, long spooledLength) implements EffectRow {}

    record ShardCutSet(long change, String cut, String promotion) implements EffectRow {}

    record HandoverTaken(long batch, long destination, long target, long count) implements EffectRow {}

    record HandoverReceived(long mapVersion, long after, long lastFree, long last) implements EffectRow {}

    record DuplicateIdsAdded(long destination, long start, long first, long count) implements EffectRow {}

    /**
     * A message that is added or relocated.
     *
     * @param origin null if it is relocated
     * @param deliveryCounts one for each target, as are {@code duesMs}; null unless it is relocated
     * @param batchIndex null unless its record is a batch
     * @param message a {@link StoredMessageRow} or, in a damaged batch, {@link UndecodableMessage}
     */
    record QueuedMessage(
            long number,
            @Inline ProducerSequence origin,
            @Column("spilled") boolean isSpilled,
            List<Long> targets,
            @Column(omit = IF_NULL) List<Long> deliveryCounts,
            @Column(omit = IF_NULL) List<Long> duesMs,
            @Column(omit = IF_NULL) Long batchIndex,
            Row message)
            implements EffectRow {
        @Override
        public List<Long> messageNumbers() {
            return List.of(number);
        }

        @Override
        public List<Long> queueNumbers() {
            return targets;
        }
    }

    record UndecodableMessage(String error) implements Row {}

    record MessagesRemoved(long queue, List<Long> numbers) implements EffectRow {
        @Override
        public List<Long> messageNumbers() {
            return numbers;
        }

        @Override
        public List<Long> queueNumbers() {
            return List.of(queue);
        }
    }

    record MessagesReturned(long queue, List<Long> numbers, List<Long> deliveryCounts, List<Long> duesMs)
            implements EffectRow {
        @Override
        public List<Long> messageNumbers() {
            return numbers;
        }

        @Override
        public List<Long> queueNumbers() {
            return List.of(queue);
        }
    }

    record DeliveryRanges(
            long queue, boolean flagged, List<Long> priorities, List<Long> firstNumbers, List<Long> lastNumbers)
            implements EffectRow {
        @Override
        public List<Long> queueNumbers() {
            return List.of(queue);
        }
    }

    /** A connection's consumers are attached or detached. */
    record Consumers(String connection, long queue) implements EffectRow {
        @Override
        public List<Long> queueNumbers() {
            return List.of(queue);
        }
    }

    /** The progress of a producer, or its commit. */
    record ProducerSequence(String producer, long sequence) implements EffectRow {
        ProducerSequence(long producerId, long sequence) {
            this(hex(producerId), sequence);
        }
    }

    record SequenceRejected(
            @Inline ProducerSequence origin,
            long code,
            @Column(omit = IF_EMPTY) long earlierCount) implements EffectRow {}

    record ProducerForgotten(String producer) implements EffectRow {}

    record NumbersGiven(long lastMessage, long lastDestination) implements EffectRow {}

    /** Old records have no cluster id and hash. */
    record BatchAgreed(
            long term,
            long sequence,
            long logPosition,
            @Column(omit = IF_NULL) String clusterId,
            @Column(omit = IF_NULL) String hash)
            implements EffectRow {}

    record FormatActivated(long effectsVersion) implements EffectRow {}

    record SegmentsDropped(long droppedBefore) implements EffectRow {}

    record PendingAdded(
            long transaction,
            @Column("place") long ordinal,
            long destination,
            @Column("spilled") boolean isSpilled,
            StoredMessageRow message)
            implements EffectRow {}

    /** @param targets one for each of the destinations */
    record PendingCommitted(long transaction, long shift, List<Long> destinations, List<Long> targets)
            implements EffectRow {
        @Override
        public List<Long> queueNumbers() {
            return targets;
        }
    }

    record BranchSent(long branch, StoredMessageRow message) implements EffectRow {}

    record BranchPending(long branch, long transaction) implements EffectRow {}

    record BranchAcknowledged(long branch, long queue, List<Long> numbers) implements EffectRow {
        @Override
        public List<Long> messageNumbers() {
            return numbers;
        }

        @Override
        public List<Long> queueNumbers() {
            return List.of(queue);
        }
    }

    record BranchPrepared(
            long branch,
            long startedMs,
            long preparedMs,
            String connection,
            String xid,
            String clientId,
            String producers,
            @Column(omit = IF_EMPTY) List<Integer> shards)
            implements EffectRow {}

    record BranchCompleted(
            String xid,
            String outcome,
            long completedMs,
            @Column(omit = IF_EMPTY) List<Integer> shards) implements EffectRow {}

    record BranchForgotten(String xid) implements EffectRow {}

    record HistoryRescheduled(List<Long> numbers, List<Long> duesMs) implements EffectRow {
        @Override
        public List<Long> messageNumbers() {
            return numbers;
        }
    }

    record HistoryDeleted(long lastMessage, String kind, String name) implements EffectRow {}

    record HistoryCommitted(long transaction, long lastMessage, List<Long> destinations) implements EffectRow {}

    record HistoryRetained(long destination, String kind, long start, long countedUpTo, long bytes, String name)
            implements EffectRow {}

    /** @param messages by number */
    record HistoryArchived(long destination, long after, long last, Map<Long, ArchivedMessage> messages)
            implements EffectRow {}

    record ArchivedMessage(@Inline StoredMessageRow message, long dueMs) implements Row {}

    record HistoryTruncated(List<Long> destinations, List<Long> starts) implements EffectRow {}

    record BodyChunkAdded(
            long externalBody,
            long index,
            @Column("damaged") boolean isDamaged,
            long contentLength) implements EffectRow {}

    record BodyReferenced(long externalBody, long transaction, long number, String kind, String name)
            implements EffectRow {
        @Override
        public List<Long> messageNumbers() {
            return List.of(number);
        }
    }

    record BodyDeleted(long externalBody) implements EffectRow {}

    /** A record whose layout this version does not know. */
    record Unknown(long recordType, long length) implements EffectRow {}

    /** A damaged record of which only the type is known. */
    record Undecodable() implements EffectRow {}
}
