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
import org.agrona.DirectBuffer;

/** Collects from the records after the mark what a comparison of two states cannot tell. Not thread-safe. */
final class ChangesAfterMark {
    private static final long NONE = Long.MAX_VALUE;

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

    /** Sends get ascending numbers, so all from this one on were sent after the mark. */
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
        DirectBuffer buffer = view.buffer();
        int offset = view.offset();
        switch (view.type()) {
            case MessagesRemovedDecoder.TEMPLATE_ID ->
                onRemoved(new MessagesRemovedDecoder().wrapAndApplyHeader(buffer, offset, header), view.position());
            case PendingCommittedDecoder.TEMPLATE_ID ->
                onSent(new PendingCommittedDecoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .shift());
            case ProducerAdvancedDecoder.TEMPLATE_ID ->
                onProducer(new ProducerAdvancedDecoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .producerId());
            case ProducerForgottenDecoder.TEMPLATE_ID ->
                onProducer(new ProducerForgottenDecoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .producerId());
            case BranchPreparedDecoder.TEMPLATE_ID ->
                branches.onPrepared(new BranchPreparedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BranchCompletedDecoder.TEMPLATE_ID ->
                branches.onCompleted(new BranchCompletedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case HandoverTakenDecoder.TEMPLATE_ID -> {
                isGroupHandover = true;
                handovers.onTaken(new HandoverTakenDecoder().wrapAndApplyHeader(buffer, offset, header));
            }
            case HandoverReceivedDecoder.TEMPLATE_ID ->
                handovers.onReceived(
                        new HandoverReceivedDecoder().wrapAndApplyHeader(buffer, offset, header),
                        groupQueue,
                        groupInserted.isEmpty() ? 0 : groupInserted.getLong(0),
                        groupInserted.size());
            default -> onMessages(view);
        }
        if (view.endsGroup()) {
            endGroup(view.position());
        }
    }

    private void onMessages(JournalRecordView view) {
        if (!message.wrap(view) || message.transaction() != 0) {
            return;
        } else if (message.isSpilled()) {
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

    /** A handover, a seek and a catch-up write copies in a group with their progress. Each copy of compaction is a group of its own. */
    private void onInserted(long position) {
        groupQueue = message.targets().queue(0);
        groupInserted.addLong(message.number());
        inserted.computeIfAbsent(groupQueue, key -> new PagedMessageIndex(memory))
                .put(message.number(), position, 0, 0);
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

    private void onRemoved(MessagesRemovedDecoder effect, long position) {
        if (isGroupHandover) {
            handovers.onRemoved();
        }
        for (MessagesRemovedDecoder.NumbersDecoder removed : effect.numbers()) {
            if (isGroupHandover && wasSent(removed.number())) {
                sentAndHandedOver
                        .computeIfAbsent((int) effect.queue(), key -> new PagedMessageIndex(memory))
                        .put(removed.number(), position, 0, 0);
            } else {
                // The commit of a large transaction removes its own messages from the subscriptions
                // that do not select them.
                consumedCount += wasSent(removed.number()) && removed.number() < groupFirst ? 1 : 0;
            }
        }
    }

    private void infer(int queue, long number, long position) {
        if (infers && number < firstSent && !wasInserted(queue, number) && !atMark.wasRecovered(queue, number)) {
            PagedMessageIndex index = inferred.computeIfAbsent(queue, key -> new PagedMessageIndex(memory));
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

    /** By queue, compaction's copies of the messages that it had at the mark in segments that are removed. */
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

    /** By queue, the messages that were sent after the mark, and removed by a handover. {@link #consumedCount} excludes them. */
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
