package io.epona.broker.destination.delivery;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.batch.BatchTargets;
import io.epona.broker.storage.batch.MessageBatchRecordBuilder;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.ArrayList;
import java.util.List;

/** Collects persistent messages to one destination, journals them as one record, and enqueues them. Event loop only. */
final class PendingBatch {
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final JournalReferenceCounts references;
    private final HistoryGaps gaps;

    private final MessageBatchRecordBuilder record = new MessageBatchRecordBuilder();
    private final BatchTargets targets = new BatchTargets();
    private final IntArrayList durable = new IntArrayList();
    private final MessageGroupReader groups = new MessageGroupReader();
    /** One for each message, followed by spare ones. */
    private final List<NewQueueEntry> entries = new ArrayList<>();

    // If the destination is selective: the queues of all messages in a row, and where those of each end
    private final List<MessageQueue> selected = new ArrayList<>();
    private final IntArrayList selectedEnds = new IntArrayList();

    /** How many messages precede the last skipped one; 0 if none was skipped. */
    private int countBeforeGap;

    PendingBatch(
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            JournalReferenceCounts references,
            HistoryGaps gaps) {
        this.effects = effects;
        this.numbers = numbers;
        this.references = references;
        this.gaps = gaps;
    }

    /** Whether a message is short enough to share a record. */
    static boolean accepts(StoredMessage message) {
        return message.length() <= MessageBatchRecordBuilder.MAX_MESSAGES_LENGTH / 2 && message.externalBody() == null;
    }

    /** Replaces the content of a list with the numbers of the durable queues. */
    static void listDurable(List<MessageQueue> queues, IntArrayList queueNumbers) {
        queueNumbers.clear();
        for (int i = 0; i < queues.size(); i++) {
            if (queues.get(i).isDurable()) {
                queueNumbers.addInt(queues.get(i).number());
            }
        }
    }

    int count() {
        return record.count();
    }

    /**
     * Copies a message that the batch {@link #accepts}, for the queues that have selected it.
     *
     * @return false if the earlier messages must be stored first
     */
    boolean tryAdd(
            SendDestination destination, List<MessageQueue> queues, StoredMessage message, EncodedMessage fields) {
        int index = count();
        boolean isSelective = destination.isSelective();
        if (!record.hasRoomFor(message.length()) || (isSelective || index == 0) && !tryAddTargets(queues)) {
            return false;
        }
        if (isSelective) {
            for (int i = 0; i < queues.size(); i++) {
                selected.add(queues.get(i));
            }
            selectedEnds.addInt(selected.size());
        }
        if (index == entries.size()) {
            entries.add(new NewQueueEntry());
        }
        entries.get(index).read(fields, message.length(), groups);
        record.add(message.buffer(), message.offset(), message.length(), message.checksumToKeep());
        return true;
    }

    private boolean tryAddTargets(List<MessageQueue> queues) {
        listDurable(queues, durable);
        return targets.tryAdd(durable, effects.versions().allows(EffectsSchemaVersions.SELECTIVE_BATCHES));
    }

    /** Passes over a persistent message that no subscription takes, which leaves a gap in the topic's history. */
    void skip() {
        assert count() > 0;
        countBeforeGap = count();
    }

    /** Stores the messages, and empties the batch. */
    void store(SendDestination destination, ProducerSequence origin, AppendListener listener) {
        int count = count();
        long first = numbers.take();
        numbers.resumeAfter(first + count - 1);
        if (countBeforeGap > 0) {
            // Journal the gap first. The batch holds the producer's sequence, and compaction relies on that being in
            // the last record of a send.
            gaps.onNotJournaled(destination.name(), first + countBeforeGap - 1);
        }
        long position = effects.messageBatch(
                targets.header(first, origin.producerId(), origin.sequence(), false), record);
        boolean isSelective = destination.isSelective();
        List<MessageQueue> queues = isSelective ? selected : destination.queues();
        for (int i = 0; i < count; i++) {
            NewQueueEntry entry = entries.get(i);
            int from = isSelective && i > 0 ? selectedEnds.getInt(i - 1) : 0;
            int to = isSelective ? selectedEnds.getInt(i) : queues.size();
            listener.onAppended(destination.number(), first + i, entry.length());
            entry.addTo(queues, from, to, first + i, position, false, references);
        }
        record.clear();
        targets.clear();
        selected.clear();
        selectedEnds.clear();
        countBeforeGap = 0;
    }
}
