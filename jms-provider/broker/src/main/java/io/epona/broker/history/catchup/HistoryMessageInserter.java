package io.epona.broker.history.catchup;

import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.OrderedQueueInserter;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/** Adds retained messages to a subscription that catches up or seeks. Event loop only. */
public final class HistoryMessageInserter {
    /** The delivery counts of an undelivered message that is in one queue. */
    private static final IntArrayList NO_DELIVERIES = new IntArrayList(new int[1], 1, 0);

    private final JournalEffectWriter effects;
    private final JournalReferenceCounts references;
    private final ExternalBodyStore bodies;
    private final MessageNumberSequence numbers;
    private final EncodedMessage encoded = new EncodedMessage();
    private final MessageGroupReader groups = new MessageGroupReader();
    private final LongArrayList dueTimesMs = new LongArrayList(new long[1], 1, 0);
    private final IntArrayList durableTargets = new IntArrayList();

    public HistoryMessageInserter(
            JournalEffectWriter effects,
            JournalReferenceCounts references,
            ExternalBodyStore bodies,
            MessageNumberSequence numbers) {
        this.effects = effects;
        this.references = references;
        this.bodies = bodies;
        this.numbers = numbers;
    }

    /** The number of the broker's newest message. */
    long lastNumber() {
        return numbers.last();
    }

    /** Allocates a number for a copy that cannot keep its original's. */
    long takeNumber() {
        return numbers.take();
    }

    /**
     * Inserts a copy of a message from history into a subscription, in number order. The copy is journaled as a
     * relocation, like those of compaction, so it does not count as a new message of the topic.
     */
    void addCopy(MessageQueue subscription, StoredMessage message, long number) {
        read(message);
        boolean isSpilled = !subscription.isDurable();
        long dueMs = encoded.dueMs();
        dueTimesMs.setLong(0, dueMs);
        durableTargets.clear();
        if (subscription.isDurable()) {
            durableTargets.addInt(subscription.number());
        }
        bodies.addReference(message, 0, number, false);
        long position = effects.messageRelocated(number, isSpilled, durableTargets, NO_DELIVERIES, dueTimesMs, message);
        add(subscription, message, number, position, dueMs, isSpilled);
    }

    /**
     * Adds a message from history to a non-durable subscription by reference, without copying it.
     *
     * @param number the message number, higher than any that the subscription has received
     * @param position the journal position, in a segment that is not about to be dropped
     * @param dueMs the earliest delivery time, or 0 for no delay
     */
    void addByReference(MessageQueue subscription, StoredMessage message, long number, long position, long dueMs) {
        read(message);
        // The message's own reference keeps an external body: compaction finds this entry by its number.
        add(subscription, message, number, position, dueMs, false);
    }

    /** Adds the message that was read last. */
    private void add(
            MessageQueue subscription,
            StoredMessage message,
            long number,
            long position,
            long dueMs,
            boolean isSpilled) {
        int traits = QueueEntryAttributes.of(1, isSpilled, 0);
        references.retain(position, QueueEntryAttributes.share(message.size(), traits));
        OrderedQueueInserter.add(
                subscription,
                new OrderedQueueInserter.Entry(
                        number, position, message.size(), encoded.priority(), dueMs, traits, groups.groupOf(encoded)));
    }

    private void read(StoredMessage message) {
        if (!encoded.wrap(message.buffer(), message.offset(), message.length())) {
            throw new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, "not a message: " + encoded.describe());
        }
    }
}
