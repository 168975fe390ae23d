package io.epona.broker.destination.delivery;

import io.epona.broker.destination.ImportTargets;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.batch.BatchTargets;
import io.epona.broker.storage.batch.MessageBatchRecordBuilder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.List;

/**
 * Collects consecutive persistent messages of a run, journals them as one record, and enqueues them together. Event
 * loop only.
 */
final class PendingBatch {
    private final MessageAppender appender;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final HistoryGaps gaps;

    private final MessageBatchRecordBuilder record = new MessageBatchRecordBuilder();
    private final BatchTargets targets = new BatchTargets();
    private final IntArrayList durable = new IntArrayList();
    private final PendingEntries entries;

    // The run. The destination is null unless its messages may share records.
    private SendDestination destination;
    private ProducerSequence origin;

    /** The index in the run that follows the last message that was added or skipped. */
    private int endIndex;

    /** How many messages precede the last skipped one; 0 if none was skipped. */
    private int countBeforeGap;

    PendingBatch(
            MessageAppender appender,
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            JournalReferenceCounts references,
            HistoryGaps gaps) {
        this.appender = appender;
        this.effects = effects;
        this.numbers = numbers;
        this.gaps = gaps;
        this.entries = new PendingEntries(references);
    }

    /**
     * Starts a run. The only message of a run gets the shorter record of a single message.
     *
     * @param first the sequence of the run's first message, or null
     */
    void begin(SendDestination runDestination, int count, ProducerSequence first) {
        assert record.count() == 0 : "previous run was not stored";
        boolean isShared = count > 1 && appender.isJournalDurable();
        destination = isShared ? runDestination : null;
        origin = first;
    }

    /**
     * Copies a message for the queues that have selected it. Stores the earlier ones first if their record has no room.
     *
     * @param index its index in the run
     * @return false if the message cannot share a record
     */
    boolean tryAdd(int index, SentMessage message, List<MessageQueue> queues) {
        StoredMessage stored = message.stored();
        if (destination == null
                || !message.isPersistent()
                || stored.externalBody() != null
                || !destination.isQueue() && ImportTargets.areNamedBy(stored)
                || stored.length() > MessageBatchRecordBuilder.MAX_MESSAGES_LENGTH / 2
                || !MessageAppender.isKept(destination, queues)) {
            return false;
        }
        if (!record.hasRoomFor(stored.length()) || !tryAddEntry(message, queues)) {
            store();
            boolean isAdded = tryAddEntry(message, queues);
            assert isAdded : "an empty batch has no room: queues=" + queues.size();
        }
        record.add(stored.buffer(), stored.offset(), stored.length(), stored.checksumToKeep());
        endIndex = index + 1;
        return true;
    }

    private boolean tryAddEntry(SentMessage message, List<MessageQueue> queues) {
        if (record.count() > 0 && !destination.isSelective()) {
            entries.addToLastSpan(message);
            return true;
        }
        MessageAppender.listDurable(queues, durable);
        boolean isAdded = targets.tryAdd(durable);
        if (isAdded) {
            entries.add(message, queues);
        }
        return isAdded;
    }

    /**
     * Passes over a persistent message that no subscription takes, which leaves a gap in the topic's history.
     *
     * @return false if it is no such message, or there is no record to cover its sequence
     */
    boolean trySkip(int index, SentMessage message, List<MessageQueue> queues) {
        if (record.count() == 0
                || !message.isPersistent()
                || !queues.isEmpty()
                || MessageAppender.isKept(destination, queues)) {
            return false;
        }
        appender.onPublished(destination, 1);
        countBeforeGap = record.count();
        endIndex = index + 1;
        return true;
    }

    /** Stores the messages so far, if there are any. The run may continue. */
    void store() {
        int count = record.count();
        if (count == 0) {
            return;
        }
        appender.onPublished(destination, count);
        long first = numbers.take();
        numbers.resumeAfter(first + count - 1);
        if (countBeforeGap > 0) {
            // Journal the gap first. The batch holds the producer's sequence, and compaction relies on that being in
            // the last record of a send.
            gaps.onNotJournaled(destination.name(), first + countBeforeGap - 1);
        }
        // The record's last sequence covers the skipped messages, too.
        ProducerSequence own = origin == null ? MessageAppender.NO_ORIGIN : origin.plus(endIndex - count);
        long position = effects.messageBatch(targets.header(first, own.producerId(), own.sequence(), false), record);
        for (int i = 0; i < count; i++) {
            appender.onJournaled(destination, first + i, entries.length(i));
        }
        destination.onQueued(first, first + count - 1);
        entries.enqueue(first, position, false);
        record.clear();
        targets.clear();
        entries.clear();
        countBeforeGap = 0;
    }
}
