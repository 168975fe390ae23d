package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.protocol.Durability;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Marks messages as possibly redelivered after a restart or failover. The journal records who consumes from a queue, but
 * not each delivery. If such a consumer does not come back to say what it holds, it may have seen any message that the
 * queue had, so all of them are marked. Their delivery attempts are unchanged. Event loop only.
 *
 * <p>A mark also stands in for the delivery counts that a full disk has no room for. Such a mark takes effect only at
 * the next restart, since the counts are exact until then.
 *
 * <p>A mark is journaled as the attachment of a {@linkplain ConnectionId#ofRedeliveryMark reserved connection id}, so
 * followers and the offline tools carry it along like any other.
 */
public final class RedeliveryMarks {
    /** At most the size of the records that replace a queue's mark. */
    private static final int RECORDS_LENGTH = 128;

    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final Map<MessageQueue, Journaled> journaled = new LinkedHashMap<>();

    private long lastRecoveredNumber;
    private boolean needsCheckpoint;

    /** @param position that of the record; 0 if it is from before the restart */
    private record Journaled(long upTo, long position) {}

    public RedeliveryMarks(JournalEffectWriter effects, MessageNumberSequence numbers) {
        this.numbers = numbers;
        this.effects = effects;
    }

    /** Takes the earlier marks and the gateways' consumers out of those that the recovered queues wait for. */
    public void recover(Iterable<MessageQueue> queues) {
        lastRecoveredNumber = numbers.last();
        for (MessageQueue queue : queues) {
            for (Object each : queue.awaitedHolders().all()) {
                ConnectionId holder = (ConnectionId) each;
                if (holder.isRedeliveryMark()) {
                    queue.awaitedHolders().remove(holder);
                    // The mark may be the only record of a skip after a clock step. New messages must be above it.
                    numbers.resumeAfter(holder.low());
                    restore(queue, holder);
                }
            }
            for (Object each : queue.awaitedHolders().all()) {
                ConnectionId holder = (ConnectionId) each;
                if (holder.isOfGateway()) {
                    queue.awaitedHolders().remove(holder);
                    onHolderLost(holder, queue);
                }
            }
        }
    }

    private void restore(MessageQueue queue, ConnectionId mark) {
        if (queue.mayHaveMessagesUpTo(mark.low())) {
            queue.markUpTo(Math.max(queue.markedUpTo(), mark.low()));
            raise(queue, mark.low(), 0);
        } else {
            effects.consumersDetached(mark, queue.number());
        }
    }

    /** Marks the messages from before the restart, because a consumer has not said which of them it holds. */
    public void mark(MessageQueue queue) {
        if (queue.markedUpTo() < lastRecoveredNumber && queue.mayHaveMessagesUpTo(lastRecoveredNumber)) {
            queue.markUpTo(lastRecoveredNumber);
            journal(queue, lastRecoveredNumber);
        }
    }

    /**
     * Makes a restart mark a message whose delivery count is not journaled. The mark covers all present messages, so
     * that it takes one record per queue while the disk is full.
     */
    void onCountOmitted(MessageQueue queue, long number) {
        if (number > journaledUpTo(queue) && !queue.isDiscarded()) {
            effects.require(Durability.OS).run(() -> journal(queue, numbers.last()));
        }
    }

    /** At most how many bytes {@link #onCountOmitted} would write. */
    int lengthToMark(MessageQueue queue, long number) {
        return number > journaledUpTo(queue) ? RECORDS_LENGTH : 0;
    }

    private long journaledUpTo(MessageQueue queue) {
        Journaled mark = journaled.get(queue);
        return mark == null ? 0 : mark.upTo();
    }

    private void journal(MessageQueue queue, long number) {
        if (number > journaledUpTo(queue)) {
            write(queue, number, effects);
            raise(queue, number, effects.lastPosition());
        }
    }

    /** Ends a queue's hold. No client reclaims a delivery of the old site, whose last consumers the journal may lack. */
    public void onForcedPromotion(MessageQueue queue) {
        mark(queue);
        for (Object holder : queue.awaitedHolders().all()) {
            queue.awaitedHolders().remove(holder);
            onHolderLost((ConnectionId) holder, queue);
        }
    }

    /** Detaches such a consumer. The mark comes first, so a crash leaves at least one of the two in the journal. */
    public void onHolderLost(ConnectionId holder, MessageQueue queue) {
        mark(queue);
        effects.consumersDetached(holder, queue.number());
    }

    /** Keeps the higher of a journaled mark and the queue's present one, and detaches the other. */
    private void raise(MessageQueue queue, long number, long position) {
        long lower = Math.min(number, journaledUpTo(queue));
        if (number > journaledUpTo(queue)) {
            journaled.put(queue, new Journaled(number, position));
        }
        if (lower != 0) {
            effects.consumersDetached(ConnectionId.ofRedeliveryMark(lower), queue.number());
        }
    }

    /**
     * Replaces the attachments of a gateway's connection by marks up to its last deliveries, since the broker stops. Only
     * the final checkpoint shows this. A recovery without it finds the attachments, and marks more.
     */
    public void onStopping(List<QueueConsumer> consumers, boolean hadAttachments) {
        for (QueueConsumer consumer : consumers) {
            MessageQueue queue = consumer.queue();
            consumer.forEachInFlight((chunk, index) -> {
                if (queue.isDurable() && chunk.number(index) > queue.markedUpTo()) {
                    queue.markUpTo(chunk.number(index));
                    journaled.put(queue, new Journaled(Math.max(queue.markedUpTo(), journaledUpTo(queue)), 0));
                }
            });
        }
        needsCheckpoint |= hadAttachments;
    }

    /** Whether a final checkpoint would spare messages their marks. */
    public boolean needsCheckpoint() {
        return needsCheckpoint;
    }

    /** Writes all marks to a checkpoint. */
    public void record(JournalEffectWriter checkpoint) {
        journaled.keySet().removeIf(MessageQueue::isDiscarded);
        journaled.forEach((queue, mark) -> write(queue, mark.upTo(), checkpoint));
    }

    /** Rewrites the marks that were recorded before a position, because compaction drops that part of the log next. */
    public void recordAgain(long position, RewriteBudget budget) {
        journaled.keySet().removeIf(MessageQueue::isDiscarded);
        journaled.replaceAll((queue, mark) -> {
            if (mark.position() >= position || !budget.admits(to -> write(queue, mark.upTo(), to))) {
                return mark;
            }
            write(queue, mark.upTo(), effects);
            return new Journaled(mark.upTo(), effects.lastPosition());
        });
    }

    public int count() {
        return journaled.size();
    }

    private static void write(MessageQueue queue, long upTo, JournalEffectWriter writer) {
        writer.consumersAttached(ConnectionId.ofRedeliveryMark(upTo), queue.number());
    }
}
