package io.epona.tools.inspect;

import io.epona.broker.message.queue.QueueMemory;
import io.epona.journal.JournalRecordView;
import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import io.epona.tools.inspect.EffectRows.BranchAcknowledged;
import io.epona.tools.inspect.EffectRows.BranchCompleted;
import io.epona.tools.inspect.EffectRows.BranchPending;
import io.epona.tools.inspect.EffectRows.BranchPrepared;
import io.epona.tools.inspect.EffectRows.BranchSent;
import io.epona.tools.inspect.EffectRows.DestinationCreated;
import io.epona.tools.inspect.EffectRows.DestinationDeleted;
import io.epona.tools.inspect.EffectRows.MessagesRemoved;
import io.epona.tools.inspect.EffectRows.MessagesReturned;
import io.epona.tools.inspect.EffectRows.PendingAdded;
import io.epona.tools.inspect.EffectRows.PendingCommitted;
import io.epona.tools.inspect.EffectRows.ProducerForgotten;
import io.epona.tools.inspect.EffectRows.ProducerSequence;
import io.epona.tools.inspect.EffectRows.QueuedMessage;
import io.epona.tools.inspect.EffectRows.SequenceRejected;
import io.epona.tools.inspect.EffectRows.SubscriptionCreated;
import io.epona.tools.inspect.EffectRows.SubscriptionDeleted;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Computes from a journal's effects which messages are live and in which queues. The log may start anywhere: a queue's
 * creation record may follow its messages, and a removal may name an unknown message. The messages are paged like a
 * broker's queues. Not thread-safe.
 */
public final class JournalContentSummary implements AutoCloseable {
    /** A position that no record has. */
    public static final long NOWHERE = PagedMessageIndex.NOWHERE;

    private static final Runnable NO_CHANGE = () -> {};

    private final ToolPageFile pageFile = new ToolPageFile(ToolPageFile.directories());
    private final QueueMemory memory = new QueueMemory(OfflineBrokerState.pagedTo(pageFile));
    private final Map<Long, QueueContentSummary> queues = new TreeMap<>();
    private final Map<Long, String> topics = new HashMap<>();
    private final Set<String> producers = new HashSet<>();
    private final Long2ObjectHashMap<String> deleted = new Long2ObjectHashMap<>();
    private final InDoubtXaBranchTally branches = new InDoubtXaBranchTally();
    private final LargeTransactionTally largeTransactions = new LargeTransactionTally(memory);
    /** Null if an effect has been applied since they were computed. */
    private LiveTotals totals;

    private long spilledCount;
    private long unknownCount;

    /** Counts each message once, with its latest record. It visits the entries of all queues by ascending number. */
    private static final class LiveTotals implements PagedMessageIndex.Visitor {
        private long count;
        private long length;
        private long lastNumber;
        private long lastPosition;
        private int lastLength;

        @Override
        public void onEntry(long number, long position, int recordLength) {
            boolean isNext = count == 0 || number != lastNumber;
            if (isNext || position > lastPosition) {
                count += isNext ? 1 : 0;
                length += recordLength - (isNext ? 0 : lastLength);
                lastNumber = number;
                lastPosition = position;
                lastLength = recordLength;
            }
        }
    }

    /** Applies the effects of the next record of the log, which share its size. */
    public void addAll(List<JournalEffectDescription> effects, JournalRecordView record) {
        effects.forEach(effect -> add(effect, record.position(), record.recordLength() / effects.size()));
    }

    /**
     * Applies the next effect of the log.
     *
     * @param position the position of its record
     * @param recordLength the size of its record
     */
    public void add(JournalEffectDescription effect, long position, int recordLength) {
        totals = null;
        if (effect.effectType() == null) {
            unknownCount++;
        } else {
            changeFor(effect, position, recordLength).run();
        }
    }

    private Runnable changeFor(JournalEffectDescription effect, long position, int recordLength) {
        EffectRow row = effect.row();
        return switch (effect.effectType()) {
            case DESTINATION_CREATED -> () -> addDestination((DestinationCreated) row);
            case SUBSCRIPTION_CREATED -> () -> addSubscription((SubscriptionCreated) row);
            case SUBSCRIPTION_DELETED -> () -> deleteQueue(((SubscriptionDeleted) row).queue());
            case DESTINATION_DELETED -> () -> deleteDestination(((DestinationDeleted) row).destination());
            case MESSAGE_ADDED, MESSAGE_RELOCATED -> () -> addMessage((QueuedMessage) row, position, recordLength);
            case PENDING_ADDED -> () -> addPending((PendingAdded) row, position, recordLength);
            case PENDING_COMMITTED -> () -> commit((PendingCommitted) row);
            case MESSAGES_REMOVED -> () -> removeMessages((MessagesRemoved) row);
            case MESSAGES_RETURNED -> () -> countDeliveries((MessagesReturned) row);
            case TRANSACTION_COMMITTED, PRODUCER_ADVANCED -> () -> producers.add(((ProducerSequence) row).producer());
            case SEQUENCE_REJECTED ->
                () -> producers.add(((SequenceRejected) row).origin().producer());
            case PRODUCER_FORGOTTEN -> () -> producers.remove(((ProducerForgotten) row).producer());
            case BRANCH_SENT -> () -> branches.add(((BranchSent) row).branch(), recordLength);
            case BRANCH_ACKNOWLEDGED -> () -> branches.add(((BranchAcknowledged) row).branch(), recordLength);
            case BRANCH_PENDING -> () -> branches.addLarge((BranchPending) row, recordLength);
            case BRANCH_PREPARED -> () -> branches.prepare((BranchPrepared) row, recordLength);
            case BRANCH_COMPLETED -> () -> branches.complete((BranchCompleted) row);
            // A batch is described as the effects that it stands for, and the others are not in a log.
            case MESSAGE_BATCH, MESSAGES_INDEXED, PENDING_INDEXED, HISTORY_INDEXED, BODY_INDEXED, BATCH_LINKED ->
                NO_CHANGE;
            case CONSUMERS_ATTACHED,
                    CONSUMERS_DETACHED,
                    NUMBERS_GIVEN,
                    BRANCH_FORGOTTEN,
                    PROPERTIES_SET,
                    SCHEDULE_CREATED,
                    SCHEDULE_DELETED,
                    SHARD_MAP_SET,
                    DEFINITION_CHANGED,
                    SHARD_TASK_SET,
                    BROKER_ID_SET,
                    DELIVERY_RANGES_SET,
                    SITE_STATE_SET,
                    SITE_MARKED,
                    LOG_SPOOLED,
                    SHARD_CUT_SET,
                    HANDOVER_TAKEN,
                    HANDOVER_RECEIVED,
                    DUPLICATE_IDS_ADDED,
                    BATCH_AGREED,
                    FORMAT_ACTIVATED,
                    SEGMENTS_DROPPED,
                    HISTORY_RESCHEDULED,
                    HISTORY_DELETED,
                    HISTORY_COMMITTED,
                    HISTORY_RETAINED,
                    HISTORY_ARCHIVED,
                    HISTORY_TRUNCATED,
                    BODY_CHUNK_ADDED,
                    BODY_REFERENCED,
                    BODY_DELETED -> NO_CHANGE;
        };
    }

    private void deleteDestination(long number) {
        if (topics.remove(number) == null) {
            deleteQueue(number);
        }
    }

    private void addPending(PendingAdded effect, long position, int recordLength) {
        if (!effect.isSpilled()) {
            largeTransactions.add(effect, position, recordLength);
        }
    }

    private void addDestination(DestinationCreated effect) {
        long number = effect.destination();
        if ("QUEUE".equals(effect.kind())) {
            queue(number).nameQueue(effect.name());
        } else {
            topics.put(number, effect.name());
        }
    }

    private void addSubscription(SubscriptionCreated effect) {
        queue(effect.queue()).nameSubscription(effect);
    }

    private QueueContentSummary queue(long number) {
        return queues.computeIfAbsent(number, key -> new QueueContentSummary(key, memory));
    }

    private void deleteQueue(long number) {
        deleted.put(number, nameOf(number));
        QueueContentSummary queue = queues.remove(number);
        if (queue != null) {
            queue.live().discard();
        }
    }

    private void addMessage(QueuedMessage effect, long position, int recordLength) {
        boolean isAdded = effect.origin() != null;
        if (isAdded && effect.origin().sequence() != 0) {
            producers.add(effect.origin().producer());
        }
        if (effect.isSpilled()) {
            spilledCount += isAdded ? 1 : 0;
            return;
        }
        StoredMessageRow sent = effect.message() instanceof StoredMessageRow decoded ? decoded : null;
        addMessage(effect.number(), position, recordLength, sent, effect.targets(), effect.deliveryCounts());
    }

    private void commit(PendingCommitted effect) {
        List<Long> destinations = effect.destinations();
        List<Long> targets = effect.targets();
        Map<Long, List<Long>> routes = new HashMap<>();
        for (int i = 0; i < destinations.size(); i++) {
            routes.computeIfAbsent(destinations.get(i), _ -> new ArrayList<>()).add(targets.get(i));
        }
        long shift = effect.shift();
        routes.forEach((destination, receivers) -> {
            LargeTransactionTally.Sends sends = largeTransactions.take(effect.transaction(), destination);
            if (sends != null) {
                PagedMessageIndex.forEach(
                        List.of(sends.byOrdinal()),
                        (ordinal, position, length) ->
                                addMessage(shift + ordinal, position, length, sends.first(), receivers, null));
                sends.byOrdinal().discard();
            }
        });
    }

    /**
     * As in recovery, a copy leaves the message in the queues that it does not list: that of a seek lists only one.
     *
     * @param sent null if the message cannot be decoded
     * @param counts the delivery count in each target; null for a new message
     */
    private void addMessage(
            long number, long position, int length, StoredMessageRow sent, List<Long> targets, List<Long> counts) {
        for (int i = 0; i < targets.size(); i++) {
            // Queue numbers are never reused, so a deleted queue stays deleted.
            if (!deleted.containsKey(targets.get(i))) {
                QueueContentSummary queue = queue(targets.get(i));
                queue.add(
                        number,
                        position,
                        length,
                        counts == null ? 0 : counts.get(i).intValue());
                if (!queue.isNamed() && sent != null) {
                    queue.nameByMessage(sent);
                }
            }
        }
    }

    private void removeMessages(MessagesRemoved effect) {
        QueueContentSummary queue = queues.get(effect.queue());
        if (queue != null) {
            effect.numbers().forEach(queue::remove);
        }
    }

    private void countDeliveries(MessagesReturned effect) {
        QueueContentSummary queue = queues.get(effect.queue());
        List<Long> numbers = effect.numbers();
        List<Long> counts = effect.deliveryCounts();
        for (int i = 0; queue != null && i < numbers.size(); i++) {
            queue.live().setDeliveryCount(numbers.get(i), counts.get(i).intValue());
        }
    }

    private LiveTotals totals() {
        if (totals == null) {
            totals = new LiveTotals();
            PagedMessageIndex.forEach(
                    queues.values().stream().map(QueueContentSummary::live).toList(), totals);
        }
        return totals;
    }

    /** The queues and durable subscriptions that exist, in the order of their numbers. */
    public List<QueueContentSummary> queues() {
        return new ArrayList<>(queues.values());
    }

    /** The queue or durable subscription with this number, null if it is unknown or deleted. */
    public QueueContentSummary queueByNumber(long number) {
        return queues.get(number);
    }

    /** A one-line name for a queue or subscription, including a deleted one; its number if the name is unknown. */
    public String nameOf(long queue) {
        QueueContentSummary tally = queues.get(queue);
        if (tally == null) {
            return deleted.containsKey(queue) ? deleted.get(queue) : "?" + queue;
        } else if (!tally.isSubscription()) {
            return tally.name() == null ? "?" + queue : tally.name();
        }
        String subscription = tally.isNamed() ? tally.clientId() + "/" + tally.name() : "?" + queue;
        String topic = topicOf(tally);
        return subscription + " (topic " + (topic == null ? "?" : topic) + ")";
    }

    /** The name of the topic of a subscription, null if it is not known. */
    public String topicOf(QueueContentSummary subscription) {
        String topic = topics.get(subscription.topic());
        return topic == null ? subscription.topicOfMessages() : topic;
    }

    /** Whether the log has the creation record of this topic. */
    public boolean isTopicNamed(long topic) {
        return topics.containsKey(topic);
    }

    /** The position of a live message's record, or {@link #NOWHERE} if no queue contains it. */
    public long positionOf(long message) {
        return queues.values().stream()
                .mapToLong(queue -> queue.live().position(message))
                .max()
                .orElse(NOWHERE);
    }

    /** The number of producers whose last sequence is recorded. */
    public int producerCount() {
        return producers.size();
    }

    /** The number of messages that a restart would recover, each counted once. */
    public long liveCount() {
        return totals().count;
    }

    /** The bytes that live messages and in-doubt transactions occupy in the log. */
    public long liveLength() {
        long largeLength = branches.inDoubtLarge().stream()
                .mapToLong(largeTransactions::length)
                .sum();
        return totals().length + branches.inDoubtLength() + largeLength;
    }

    /** The number of in-doubt XA transactions. The messages they sent are live too. */
    public int inDoubtCount() {
        return branches.inDoubtCount();
    }

    /** The number of messages that were only spilled to the journal, which recovery skips. */
    public long spilledCount() {
        return spilledCount;
    }

    /** The number of effects of a newer version that this one cannot read. */
    public long unknownCount() {
        return unknownCount;
    }

    /** Frees the messages and deletes the page file. Only the queues' names and counts remain valid. */
    @Override
    public void close() {
        queues.values().forEach(queue -> queue.live().discard());
        largeTransactions.discard();
        pageFile.close();
    }
}
