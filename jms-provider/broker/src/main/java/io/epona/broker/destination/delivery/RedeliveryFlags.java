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
 * Marks messages as possibly redelivered after a restart or failover. The journal records who consumes from a queue,
 * but not each delivery. If such a consumer does not come back to say what it holds, it may have seen any message that
 * the queue had, so all of them are flagged. Their delivery attempts are unchanged. Event loop only.
 *
 * <p>A flag also stands in for the delivery counts that a full disk has no room for. Such a flag takes effect only at
 * the next restart, since the counts are exact until then.
 *
 * <p>A flag is journaled as the attachment of a {@linkplain ConnectionId#ofRedeliveryFlag reserved connection id}, so
 * followers and the offline tools carry it along like any other.
 */
public final class RedeliveryFlags {
    /** At most the size of the records that replace a queue's flag. */
    private static final int RECORDS_LENGTH = 128;

    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final Map<MessageQueue, Journaled> journaled = new LinkedHashMap<>();

    private long lastRecoveredNumber;
    private boolean needsCheckpoint;

    /** @param position that of the record; 0 if it is from before the restart */
    private record Journaled(long upTo, long position) {}

    public RedeliveryFlags(JournalEffectWriter effects, MessageNumberSequence numbers) {
        this.numbers = numbers;
        this.effects = effects;
    }

    /** Takes the earlier flags and the gateways' consumers out of those that the recovered queues wait for. */
    public void recover(Iterable<MessageQueue> queues) {
        lastRecoveredNumber = numbers.last();
        for (MessageQueue queue : queues) {
            for (Object each : queue.awaitedHolders().all()) {
                ConnectionId holder = (ConnectionId) each;
                if (holder.isRedeliveryFlag()) {
                    queue.awaitedHolders().remove(holder);
                    // The flag may be the only record of a skip after a clock step. New messages must be above it.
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

    private void restore(MessageQueue queue, ConnectionId flag) {
        if (queue.mayHaveMessagesUpTo(flag.low())) {
            queue.flagUpTo(Math.max(queue.flaggedUpTo(), flag.low()));
            raise(queue, flag.low(), 0);
        } else {
            effects.consumersDetached(flag, queue.number());
        }
    }

    /** Flags the messages from before the restart, because a consumer has not said which of them it holds. */
    public void flag(MessageQueue queue) {
        if (queue.flaggedUpTo() < lastRecoveredNumber && queue.mayHaveMessagesUpTo(lastRecoveredNumber)) {
            queue.flagUpTo(lastRecoveredNumber);
            journal(queue, lastRecoveredNumber);
        }
    }

    /**
     * Makes a restart flag a message whose delivery count is not journaled. The flag covers all present messages, so
     * that it takes one record per queue while the disk is full.
     */
    void onCountOmitted(MessageQueue queue, long number) {
        if (number > journaledUpTo(queue) && !queue.isDiscarded()) {
            effects.require(Durability.OS).run(() -> journal(queue, numbers.last()));
        }
    }

    /** At most how many bytes {@link #onCountOmitted} would write. */
    int lengthToFlag(MessageQueue queue, long number) {
        return number > journaledUpTo(queue) ? RECORDS_LENGTH : 0;
    }

    private long journaledUpTo(MessageQueue queue) {
        Journaled flag = journaled.get(queue);
        return flag == null ? 0 : flag.upTo();
    }

    private void journal(MessageQueue queue, long number) {
        if (number > journaledUpTo(queue)) {
            write(queue, number, effects);
            raise(queue, number, effects.lastPosition());
        }
    }

    /**
     * Ends a queue's hold. No client reclaims a delivery of the old site, whose last consumers the journal may lack.
     */
    public void onForcedPromotion(MessageQueue queue) {
        flag(queue);
        for (Object holder : queue.awaitedHolders().all()) {
            queue.awaitedHolders().remove(holder);
            onHolderLost((ConnectionId) holder, queue);
        }
    }

    /** Detaches such a consumer. The flag comes first, so a crash leaves at least one of the two in the journal. */
    public void onHolderLost(ConnectionId holder, MessageQueue queue) {
        flag(queue);
        effects.consumersDetached(holder, queue.number());
    }

    /** Keeps the higher of a journaled flag and the queue's present one, and detaches the other. */
    private void raise(MessageQueue queue, long number, long position) {
        long lower = Math.min(number, journaledUpTo(queue));
        if (number > journaledUpTo(queue)) {
            journaled.put(queue, new Journaled(number, position));
        }
        if (lower != 0) {
            effects.consumersDetached(ConnectionId.ofRedeliveryFlag(lower), queue.number());
        }
    }

    /**
     * Replaces the attachments of a gateway's connection by flags up to its last deliveries, since the broker stops.
     * Only the final checkpoint shows this. A recovery without it finds the attachments, and flags more.
     */
    public void onStopping(List<QueueConsumer> consumers, boolean hadAttachments) {
        for (QueueConsumer consumer : consumers) {
            MessageQueue queue = consumer.queue();
            consumer.forEachInFlight((chunk, index) -> {
                if (queue.isDurable() && chunk.number(index) > queue.flaggedUpTo()) {
                    queue.flagUpTo(chunk.number(index));
                    journaled.put(queue, new Journaled(Math.max(queue.flaggedUpTo(), journaledUpTo(queue)), 0));
                }
            });
        }
        needsCheckpoint |= hadAttachments;
    }

    /** Whether a final checkpoint would spare messages their flags. */
    public boolean needsCheckpoint() {
        return needsCheckpoint;
    }

    /** Writes all flags to a checkpoint. */
    public void record(JournalEffectWriter checkpoint) {
        journaled.keySet().removeIf(MessageQueue::isDiscarded);
        journaled.forEach((queue, flag) -> write(queue, flag.upTo(), checkpoint));
    }

    /** Rewrites the flags that were recorded before a position, because compaction drops that part of the log next. */
    public void recordAgain(long position, RewriteBudget budget) {
        journaled.keySet().removeIf(MessageQueue::isDiscarded);
        journaled.replaceAll((queue, flag) -> {
            if (flag.position() >= position || !budget.admits(to -> write(queue, flag.upTo(), to))) {
                return flag;
            }
            write(queue, flag.upTo(), effects);
            return new Journaled(flag.upTo(), effects.lastPosition());
        });
    }

    public int count() {
        return journaled.size();
    }

    private static void write(MessageQueue queue, long upTo, JournalEffectWriter writer) {
        writer.consumersAttached(ConnectionId.ofRedeliveryFlag(upTo), queue.number());
    }
}
