package io.epona.broker.destination.delivery;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;

/**
 * Numbers a message, stores it in a journal record of its own or in memory, and adds it to the queues that have
 * selected it. It also counts the messages that {@link PendingBatch} and large transactions store. Event loop only.
 */
public final class MessageAppender {
    static final ProducerSequence NO_ORIGIN = new ProducerSequence(0, 0);

    private final JournalEffectWriter effects;
    private final InMemoryMessageStore memory;
    private final ExternalBodyStore bodies;
    private final HistoryGaps gaps;
    private final MessageNumberSequence numbers;
    private final boolean isJournalDurable;
    private final PendingEntries entries;
    private final IntArrayList durableTargets = new IntArrayList();
    private long publishedCount;
    private AppendListener listener = (_, _, _) -> {};

    public MessageAppender(
            JournalEffectWriter effects,
            InMemoryMessageStore memory,
            ExternalBodyStore bodies,
            JournalReferenceCounts references,
            HistoryGaps gaps,
            MessageNumberSequence numbers,
            boolean isJournalDurable) {
        this.effects = effects;
        this.memory = memory;
        this.bodies = bodies;
        this.gaps = gaps;
        this.numbers = numbers;
        this.isJournalDurable = isJournalDurable;
        this.entries = new PendingEntries(references);
    }

    /** The number of messages sent since the broker started, including those that no queue received. */
    public long publishedCount() {
        return publishedCount;
    }

    public void setListener(AppendListener newListener) {
        listener = newListener;
    }

    /** Counts messages sent to a destination, before they are added to its queues. */
    public void onPublished(SendDestination destination, long count) {
        publishedCount += count;
        destination.onPublished(count);
    }

    /** Reports a persistent message that is in the journal and has its number. */
    public void onJournaled(SendDestination destination, long number, int length) {
        destination.onJournaled();
        listener.onAppended(destination.number(), number, length);
    }

    boolean isJournalDurable() {
        return isJournalDurable;
    }

    /**
     * Whether a persistent message for these of a destination's queues is needed after a restart. A subscription that
     * is catching up reads its messages from the journal, even if the retention has ended.
     */
    static boolean isKept(SendDestination destination, List<MessageQueue> queues) {
        return destination.isRetained() || destination.hasCatchUpSubscription() || hasDurableQueue(queues);
    }

    public static boolean hasDurableQueue(List<MessageQueue> queues) {
        for (int i = 0; i < queues.size(); i++) {
            if (queues.get(i).isDurable()) {
                return true;
            }
        }
        return false;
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

    /**
     * Counts and stores a message.
     *
     * @param origin the producer sequence that becomes durable with the message, or null
     * @return whether the message was journaled as persistent
     */
    boolean append(
            SendDestination destination, List<MessageQueue> queues, SentMessage message, ProducerSequence origin) {
        onPublished(destination, 1);
        boolean isKept = isKept(destination, queues);
        if (!isKept && isJournalDurable && message.isPersistent() && !destination.isQueue()) {
            noteGap(destination, origin);
        }
        return store(destination, queues, isKept, message, origin);
    }

    /**
     * Journals that a persistent message to a topic is not stored, followed by the producer's sequence. The session
     * assumes that the last record of a send holds its sequence, and compaction may drop earlier records that do. So
     * the gap's record must not be the last.
     */
    private void noteGap(SendDestination topic, ProducerSequence origin) {
        if (topic.number() != 0 && gaps.onNotJournaled(topic.name(), numbers.take()) && origin != null) {
            effects.producerAdvanced(origin.producerId(), origin.sequence());
        }
    }

    /** Like {@link #append}, without counting the message. */
    boolean store(
            SendDestination destination,
            List<MessageQueue> queues,
            boolean isKept,
            SentMessage message,
            ProducerSequence origin) {
        boolean isPersistent = isJournalDurable && isKept && message.isPersistent();
        if (queues.isEmpty() && !isPersistent) {
            return false;
        }
        boolean isSpilled = !isPersistent
                && isJournalDurable
                && memory.isFull()
                && effects.reserve()
                        .admit(DiskUse.ACCEPTED_SENDS, 1, message.stored().length(), queues.size());
        long number = numbers.take();
        long position;
        if (isPersistent || isSpilled) {
            bodies.addReference(message.stored(), 0, number, isPersistent);
            listDurable(queues, durableTargets);
            position = effects.messageAdded(
                    number, origin == null ? NO_ORIGIN : origin, durableTargets, isSpilled, message.stored());
        } else {
            numbers.onUnjournaled();
            long slot = memory.store(message.stored());
            memory.retain(slot, queues.size() - 1);
            position = ~slot;
        }
        if (isPersistent) {
            onJournaled(destination, number, message.size());
        }
        enqueue(destination, queues, message, number, position, isSpilled);
        return isPersistent;
    }

    private void enqueue(
            SendDestination destination,
            List<MessageQueue> queues,
            SentMessage message,
            long number,
            long position,
            boolean isSpilled) {
        destination.onQueued(number, number);
        try {
            entries.add(message, queues);
            entries.enqueue(number, position, isSpilled);
        } finally {
            entries.clear();
        }
    }

    /**
     * Adds a topic's message to one durable subscription alone. It is journaled as a relocation, like those of
     * compaction, so it does not enter the topic's history, from which other subscriptions could get it.
     */
    public void addToSubscription(SendDestination topic, MessageQueue subscription, SentMessage message) {
        List<MessageQueue> queues = List.of(subscription);
        if (!isJournalDurable || !message.isPersistent()) {
            store(topic, queues, false, message, null);
            return;
        }
        long number = numbers.take();
        bodies.addReference(message.stored(), 0, number, false);
        listDurable(queues, durableTargets);
        long position = effects.messageRelocated(
                number,
                false,
                durableTargets,
                new IntArrayList(new int[1], 1, -1),
                new LongArrayList(new long[] {message.stored().decode().dueMs()}, 1, -1),
                message.stored());
        enqueue(topic, queues, message, number, position, false);
    }

    /**
     * Withholds a transaction's messages that have no journal record until the last record, its commit, is durable.
     *
     * <p>Otherwise: 1. A consumer receives a non-persistent one. 2. The broker crashes and loses the commit. 3. The
     * transaction is rolled back, or is replayed and delivers the message again.
     *
     * @param firstNumber the lowest number that the transaction's messages may have
     */
    public void withholdUnjournaled(long firstNumber, Collection<SendDestination> targets) {
        if (hasUnjournaledFrom(firstNumber)) {
            for (SendDestination destination : new HashSet<>(targets)) {
                for (MessageQueue queue : destination.queues()) {
                    queue.releaseWithheld(effects.durablePosition());
                    queue.withhold(firstNumber, effects.lastPosition());
                }
            }
        }
    }

    /** Whether the journal is durable, and a message with this number or a higher one was queued without a record. */
    public boolean hasUnjournaledFrom(long firstNumber) {
        return isJournalDurable && numbers.lastUnjournaled() >= firstNumber;
    }
}
