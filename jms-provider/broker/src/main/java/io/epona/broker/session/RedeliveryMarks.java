package io.epona.broker.session;

import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RewriteBudget;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Marks messages as possibly redelivered after a restart or failover. The journal records who consumes from a queue, but
 * not each delivery. If such a consumer does not come back to say what it holds, it may have seen any message that the
 * queue had, so all of them are marked. Their delivery attempts are unchanged. Event loop only.
 *
 * <p>A mark is journaled as the attachment of a {@linkplain ConnectionId#ofRedeliveryMark reserved connection id}, so
 * followers and the offline tools carry it along like any other.
 */
public final class RedeliveryMarks {
    private final JournalEffectWriter effects;
    /** The position of each mark's record; 0 if it is from before the restart. */
    private final Map<MessageQueue, Long> positions = new LinkedHashMap<>();

    private long lastRecoveredNumber;
    private boolean needsCheckpoint;

    RedeliveryMarks(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /** Takes the earlier marks and the gateways' consumers out of those that the recovered queues wait for. */
    public void recover(Iterable<MessageQueue> queues, MessageNumberSequence numbers) {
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
            raise(queue, mark.low(), 0);
        } else {
            effects.consumersDetached(mark, queue.number());
        }
    }

    /** Marks the messages from before the restart, because a consumer has not said which of them it holds. */
    public void mark(MessageQueue queue) {
        if (queue.markedUpTo() < lastRecoveredNumber && queue.mayHaveMessagesUpTo(lastRecoveredNumber)) {
            effects.consumersAttached(ConnectionId.ofRedeliveryMark(lastRecoveredNumber), queue.number());
            raise(queue, lastRecoveredNumber, effects.lastPosition());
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
    void onHolderLost(ConnectionId holder, MessageQueue queue) {
        mark(queue);
        effects.consumersDetached(holder, queue.number());
    }

    /** Keeps the higher of a journaled mark and the queue's present one, and detaches the other. */
    private void raise(MessageQueue queue, long number, long position) {
        long lower = Math.min(number, queue.markedUpTo());
        if (number > queue.markedUpTo()) {
            queue.markUpTo(number);
            positions.put(queue, position);
        }
        if (lower != 0) {
            effects.consumersDetached(ConnectionId.ofRedeliveryMark(lower), queue.number());
        }
    }

    /**
     * Replaces the attachments of a gateway's connection by marks up to its last deliveries, since the broker stops. Only
     * the final checkpoint shows this. A recovery without it finds the attachments, and marks more.
     */
    void onStopping(List<QueueConsumer> consumers, boolean hadAttachments) {
        for (QueueConsumer consumer : consumers) {
            MessageQueue queue = consumer.queue();
            consumer.forEachInFlight((chunk, index) -> {
                if (queue.isDurable() && chunk.number(index) > queue.markedUpTo()) {
                    queue.markUpTo(chunk.number(index));
                    positions.put(queue, 0L);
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
    void record(JournalEffectWriter checkpoint) {
        positions.keySet().removeIf(MessageQueue::isDiscarded);
        positions.keySet().forEach(queue -> write(queue, checkpoint));
    }

    /** Rewrites the marks that were recorded before a position, because compaction drops that part of the log next. */
    void recordAgain(long position, RewriteBudget budget) {
        positions.keySet().removeIf(MessageQueue::isDiscarded);
        positions.replaceAll((queue, recordedAt) -> {
            if (recordedAt >= position || !budget.admits(to -> write(queue, to))) {
                return recordedAt;
            }
            write(queue, effects);
            return effects.lastPosition();
        });
    }

    int count() {
        return positions.size();
    }

    private static void write(MessageQueue queue, JournalEffectWriter writer) {
        writer.consumersAttached(ConnectionId.ofRedeliveryMark(queue.markedUpTo()), queue.number());
    }
}
