package io.epona.tools.site;

import io.epona.broker.effects.BranchCompletedDecoder;
import io.epona.broker.effects.BranchPreparedDecoder;
import io.epona.broker.effects.HandoverReceivedDecoder;
import io.epona.broker.effects.HandoverTakenDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.effects.ProducerAdvancedDecoder;
import io.epona.broker.effects.ProducerForgottenDecoder;
import io.epona.broker.history.catchup.SubscriptionCatchUpProgress;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageTargets;
import io.epona.journal.JournalRecordView;
import io.epona.protocol.BranchXid;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.tools.inspect.PagedMessageIndex;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Collects the facts from the records after a promotion's mark that comparing the states at the mark and at the end
 * cannot reveal. Not thread-safe.
 */
final class ChangesAfterMark {
    private static final long NONE = Long.MAX_VALUE;
    private static final Consumer<JournalRecordView> IGNORE = _ -> {};

    private final StateAtMark atMark;
    private final boolean infers;
    private final QueueMemory memory;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final JournalMessageRecord message = new JournalMessageRecord();
    private final Map<Integer, PagedMessageIndex> inferred = new HashMap<>();
    private final Map<Integer, PagedMessageIndex> inserted = new HashMap<>();
    private final LongArrayList groupInserted = new LongArrayList();
    private final HandoversAfterMark handovers;
    private final Map<Integer, PagedMessageIndex> sentAndHandedOver = new HashMap<>();
    private final PagedMessageIndex scheduled;
    private final Set<Long> schedules = new HashSet<>();
    private final Set<Integer> historyReaders = new TreeSet<>();
    private final BranchesAfterMark branches;

    /**
     * The number of the first message that was sent after the mark. Numbers ascend, so all later sends have higher
     * ones.
     */
    private long firstSent = NONE;

    private long groupFirst = NONE;
    private long groupLast;
    private boolean isGroupScheduled;
    private long consumedCount;
    private int groupQueue;
    private boolean isGroupHandover;

    /**
     * @param knownInDoubt branches that were prepared at the mark, according to the other site
     * @param atEnd the old site's last state, for schedules whose first records are dropped
     */
    ChangesAfterMark(StateAtMark atMark, Set<BranchXid> knownInDoubt, BrokerState atEnd) {
        this.atMark = atMark;
        infers = !atMark.isComplete();
        memory = atMark.state().destinations().queueMemory();
        handovers = new HandoversAfterMark(atMark.state());
        scheduled = new PagedMessageIndex(memory);
        branches = new BranchesAfterMark(atMark, knownInDoubt);
        atEnd.schedules().all().forEach(schedule -> schedules.add(schedule.number()));
        schedules.removeIf(number -> number > atMark.state().numbers().last());
        atMark.state().schedules().all().forEach(schedule -> schedules.add(schedule.number()));
    }

    void onRecord(JournalRecordView view) {
        EffectType type = EffectType.of(view.type());
        if (type != null) {
            handlerOf(type).accept(view);
        }
        if (view.endsGroup()) {
            endGroup(view.position());
        }
    }

    private Consumer<JournalRecordView> handlerOf(EffectType type) {
        return switch (type) {
            case MESSAGE_ADDED, MESSAGE_BATCH, MESSAGE_RELOCATED -> this::onMessages;
            case MESSAGES_REMOVED -> this::onRemoved;
            case PENDING_COMMITTED -> this::onPendingCommitted;
            case PRODUCER_ADVANCED -> this::onProducerAdvanced;
            case PRODUCER_FORGOTTEN -> this::onProducerForgotten;
            case BRANCH_PREPARED -> this::onBranchPrepared;
            case BRANCH_COMPLETED -> this::onBranchCompleted;
            case HANDOVER_TAKEN -> this::onHandoverTaken;
            case HANDOVER_RECEIVED -> this::onHandoverReceived;
            // These take effect with the commit or prepare that follows them.
            case PENDING_ADDED, BRANCH_SENT, BRANCH_ACKNOWLEDGED, BRANCH_PENDING -> IGNORE;
            // Definitions are compared between the two states.
            case DESTINATION_CREATED, DESTINATION_DELETED, SUBSCRIPTION_CREATED, SUBSCRIPTION_DELETED -> IGNORE;
            case PROPERTIES_SET, SCHEDULE_CREATED, SCHEDULE_DELETED -> IGNORE;
            // These neither add a message to a queue nor remove one.
            case TRANSACTION_COMMITTED, SEQUENCE_REJECTED, DUPLICATE_IDS_ADDED, BRANCH_FORGOTTEN -> IGNORE;
            case CONSUMERS_ATTACHED, CONSUMERS_DETACHED, DELIVERY_RANGES_SET, MESSAGES_RETURNED -> IGNORE;
            case HISTORY_RESCHEDULED, HISTORY_DELETED, HISTORY_COMMITTED -> IGNORE;
            case HISTORY_RETAINED, HISTORY_ARCHIVED, HISTORY_TRUNCATED -> IGNORE;
            case BODY_CHUNK_ADDED, BODY_REFERENCED, BODY_DELETED -> IGNORE;
            case NUMBERS_GIVEN, BATCH_AGREED, FORMAT_ACTIVATED, BROKER_ID_SET, SEGMENTS_DROPPED -> IGNORE;
            case SHARD_MAP_SET, SHARD_TASK_SET, DEFINITION_CHANGED -> IGNORE;
            case SITE_STATE_SET, SITE_MARKED, LOG_SPOOLED, SHARD_CUT_SET -> IGNORE;
            // These are not in a log.
            case MESSAGES_INDEXED, PENDING_INDEXED, HISTORY_INDEXED, BODY_INDEXED, BATCH_LINKED -> IGNORE;
        };
    }

    private void onPendingCommitted(JournalRecordView view) {
        onSent(new PendingCommittedDecoder()
                .wrapAndApplyHeader(view.buffer(), view.offset(), header)
                .shift());
    }

    private void onProducerAdvanced(JournalRecordView view) {
        onProducer(new ProducerAdvancedDecoder()
                .wrapAndApplyHeader(view.buffer(), view.offset(), header)
                .producerId());
    }

    private void onProducerForgotten(JournalRecordView view) {
        onProducer(new ProducerForgottenDecoder()
                .wrapAndApplyHeader(view.buffer(), view.offset(), header)
                .producerId());
    }

    private void onBranchPrepared(JournalRecordView view) {
        branches.onPrepared(new BranchPreparedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header));
    }

    private void onBranchCompleted(JournalRecordView view) {
        branches.onCompleted(new BranchCompletedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header));
    }

    private void onHandoverTaken(JournalRecordView view) {
        isGroupHandover = true;
        handovers.onTaken(new HandoverTakenDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header));
    }

    private void onHandoverReceived(JournalRecordView view) {
        handovers.onReceived(
                new HandoverReceivedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header),
                groupQueue,
                groupInserted.isEmpty() ? 0 : groupInserted.getLong(0),
                groupInserted.size());
    }

    private void onMessages(JournalRecordView view) {
        message.wrap(view);
        if (message.isSpilled()) {
            // A non-persistent message has an index in its batch too.
            if (message.isRelocated()) {
                groupInserted.addLong(message.number());
            }
            return;
        }
        onProducer(message.producerId());
        do {
            if (message.isAdded()) {
                onSent(message.number());
            } else if (!view.endsGroup()) {
                onInserted(view.position());
            } else {
                MessageTargets targets = message.targets();
                for (int i = 0; i < targets.count(); i++) {
                    infer(targets.queue(i), message.number(), view.position());
                }
            }
        } while (message.next());
    }

    /**
     * Notes a message that a handover, a seek or a catch-up has inserted into a queue. Such a copy shares its record
     * group with a progress record, whereas each copy by compaction is a group of its own.
     */
    private void onInserted(long position) {
        groupQueue = message.targets().queue(0);
        groupInserted.addLong(message.number());
        inserted.computeIfAbsent(groupQueue, _ -> new PagedMessageIndex(memory)).put(message.number(), position, 0, 0);
    }

    private boolean wasInserted(int queue, long number) {
        return inserted.containsKey(queue) && inserted.get(queue).position(number) != PagedMessageIndex.NOWHERE;
    }

    private void onSent(long number) {
        firstSent = Math.min(firstSent, number);
        groupFirst = Math.min(groupFirst, number);
        groupLast = number;
    }

    private void onProducer(long id) {
        isGroupScheduled |= schedules.contains(id);
        if (SubscriptionCatchUpProgress.isProducer(id)) {
            historyReaders.add((int) id);
        }
    }

    private void onRemoved(JournalRecordView view) {
        MessagesRemovedDecoder effect =
                new MessagesRemovedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header);
        if (isGroupHandover) {
            handovers.onRemoved();
        }
        for (MessagesRemovedDecoder.NumbersDecoder removed : effect.numbers()) {
            if (isGroupHandover && wasSent(removed.number())) {
                sentAndHandedOver
                        .computeIfAbsent((int) effect.queue(), _ -> new PagedMessageIndex(memory))
                        .put(removed.number(), view.position(), 0, 0);
            } else {
                // The commit of a large transaction removes its own messages from the subscriptions
                // that do not select them.
                consumedCount += wasSent(removed.number()) && removed.number() < groupFirst ? 1 : 0;
            }
        }
    }

    private void infer(int queue, long number, long position) {
        if (infers && number < firstSent && !wasInserted(queue, number) && !atMark.wasRecovered(queue, number)) {
            PagedMessageIndex index = inferred.computeIfAbsent(queue, _ -> new PagedMessageIndex(memory));
            if (index.position(number) == PagedMessageIndex.NOWHERE) {
                index.put(number, position, 0, 0);
            }
        }
    }

    private void endGroup(long position) {
        for (long number = groupFirst; isGroupScheduled && number <= groupLast; number++) {
            scheduled.put(number, position, 0, 0);
        }
        branches.onGroupEnded(groupFirst == NONE ? 0 : groupFirst);
        groupFirst = NONE;
        isGroupScheduled = false;
        isGroupHandover = false;
        groupInserted.clear();
    }

    /**
     * By queue, the messages that were queued at the mark but whose segments have been removed. They are inferred from
     * the copies that compaction has made since.
     */
    Map<Integer, PagedMessageIndex> inferred() {
        return inferred;
    }

    /** Whether the log shows that the message was sent after the mark. */
    boolean wasSent(long number) {
        return number >= firstSent && !wasHandedOver(number);
    }

    boolean wasHandedOver(long number) {
        return handovers.storedWith(number).isPresent();
    }

    /** Whether a schedule that existed at the mark has sent the message. */
    boolean wasScheduled(long number) {
        return scheduled.position(number) != PagedMessageIndex.NOWHERE;
    }

    /** Messages that were both sent and removed after the mark, counted in each of their queues. */
    long consumedCount() {
        return consumedCount;
    }

    /** The numbers of the subscriptions with a seek or catch-up. */
    Set<Integer> historyReaders() {
        return historyReaders;
    }

    /**
     * By queue, the messages that were sent after the mark, and removed by a handover. {@link #consumedCount} excludes
     * them.
     */
    Map<Integer, PagedMessageIndex> sentAndHandedOver() {
        return sentAndHandedOver;
    }

    HandoversAfterMark handovers() {
        return handovers;
    }

    BranchesAfterMark branches() {
        return branches;
    }
}
