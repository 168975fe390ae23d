package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.storage.batch.BatchTargets;
import io.epona.broker.storage.batch.MessageBatchRecordBuilder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.agrona.concurrent.EpochClock;

/** Copies queued messages to the end of the log, and points their queue entries at the copies. Event loop only. */
public final class MessageRelocator {
    /** Roughly how many more bytes a message takes as a record of its own than as an entry of a batch. */
    private static final int RECORD_LENGTH = 64;

    /** The size of the producer and its sequence, which a copy omits. */
    private static final int ORIGIN_LENGTH = 16;

    /** The size of a delivery count, its flag and a due time. */
    private static final int QUEUE_LENGTH = 11;

    /** The pages of very many subscriptions would evict each other before all were loaded. */
    private static final int MAX_FETCHED_QUEUES = 64;

    private final DestinationLookup lookup;
    private final JournalEffectWriter effects;
    private final JournalReferenceCounts references;
    private final RelocationOrigins origins;
    private final RedeliveryFlags flags;
    private final EpochClock clock;
    private final EncodedMessage encoded = new EncodedMessage();

    // The result of the last find: all its entries, and for those that survive a restart the queue numbers, delivery
    // counts and due times.
    private final List<Entry> found = new ArrayList<>();
    private final IntArrayList targets = new IntArrayList();
    private final IntArrayList histories = new IntArrayList();
    private final LongArrayList duesMs = new LongArrayList();
    /** The queues among those in which the message has been delivered before. */
    private final List<MessageQueue> redelivering = new ArrayList<>();

    private long foundNumber;
    private long visitCount;

    // The run of a batch's messages that has not been written yet
    private final MessageBatchRecordBuilder messageBatchRecordBuilder = new MessageBatchRecordBuilder();
    private final List<Entry> runEntries = new ArrayList<>();
    private final IntArrayList runEnds = new IntArrayList();
    private final BatchTargets runTargets = new BatchTargets();
    private long runNumber;
    private int runDestination;

    private record Entry(QueueEntryChunk chunk, int index) {}

    public MessageRelocator(
            DestinationLookup lookup,
            JournalEffectWriter effects,
            JournalReferenceCounts references,
            RelocationOrigins origins,
            RedeliveryFlags flags,
            EpochClock clock) {
        this.clock = clock;
        this.lookup = lookup;
        this.effects = effects;
        this.references = references;
        this.origins = origins;
        this.flags = flags;
    }

    /**
     * Whether the pages with a message's entries are in memory. If not, starts to load them, and the caller may park.
     */
    public boolean fetch(long number, JournalMessageRecord record) {
        int priority = lookup.priorityOf(record.stored());
        int left = MAX_FETCHED_QUEUES;
        boolean isFetched = true;
        for (MessageQueue queue : lookup.holdersOf(record)) {
            QueueEntryChunk chunk = queue.entries().chunkBeyond(priority, number - 1);
            if (chunk != null && chunk.isPagedOut() && left-- > 0) {
                isFetched &= chunk.fetch(1);
            }
        }
        return isFetched;
    }

    /** Finds the queue entries that refer to a message at a position, and returns whether there are any. */
    public boolean find(long number, StoredMessage message, long position) {
        return find(number, message, position, lookup.queuesOf(message));
    }

    /** Like {@link #find(long, StoredMessage, long)}, for the current message of a record, which is cheaper. */
    public boolean find(long number, JournalMessageRecord record, long position) {
        return find(number, record.stored(), position, lookup.holdersOf(record));
    }

    /** How many queues all searches so far have looked into. */
    public long visitCount() {
        return visitCount;
    }

    private boolean find(long number, StoredMessage message, long position, List<MessageQueue> queues) {
        visitCount += queues.size();
        found.clear();
        targets.clear();
        histories.clear();
        duesMs.clear();
        redelivering.clear();
        foundNumber = number;
        int priority = lookup.priorityOf(message);
        for (MessageQueue queue : queues) {
            queue.entries().visit(number, priority, (chunk, index) -> {
                if (chunk.position(index) == position) {
                    addFound(queue, chunk, index);
                }
            });
        }
        return !found.isEmpty();
    }

    private void addFound(MessageQueue queue, QueueEntryChunk chunk, int index) {
        found.add(new Entry(chunk, index));
        if (queue.isDurable() && !QueueEntryAttributes.isSpilled(chunk.traits(index))) {
            targets.addInt(queue.number());
            histories.addInt(chunk.history(index));
            duesMs.addLong(chunk.dueMs(index));
            if (chunk.history(index) != 0) {
                redelivering.add(queue);
            }
        }
    }

    /** Relocates the message whose entries {@link #find} has just found. */
    public void relocateFound(long number, StoredMessage message, boolean wasSpilled) {
        // A message that is left only in non-durable subscriptions, or as a replaced value, must not survive a restart.
        boolean isSpilled = wasSpilled || targets.isEmpty();
        long copy = isCopiedAsSent(message, -ORIGIN_LENGTH)
                ? effects.messageRelocatedAsSent(number, isSpilled, targets, message)
                : effects.messageRelocated(number, isSpilled, targets, histories, duesMs, message);
        repoint(found, copy);
    }

    /**
     * Like {@link #relocateFound}, for a persistent message of a large transaction. The original record does not list
     * the message's queues, so copies that each listed them could be far larger. The copies are batched instead, and
     * {@link #endRun} writes the last batch.
     */
    public void relocateCommitted(long number, StoredMessage message, int destination) {
        if (targets.isEmpty()
                || message.length() > MessageBatchRecordBuilder.MAX_MESSAGES_LENGTH / 2
                || message.externalBody() != null) {
            relocateFound(number, message, false);
        } else if (isCopiedAsSent(message, 0)) {
            if (destination != runDestination || !messageBatchRecordBuilder.hasRoomFor(message.length())) {
                endRun();
            }
            runDestination = destination;
            addToRun(number, message);
        } else {
            repoint(found, effects.messageRelocated(number, false, targets, histories, duesMs, message));
        }
    }

    /**
     * At most what the message that {@link #find} has just found takes with its queues, together with the pending run.
     */
    public long lengthToCopy(StoredMessage message) {
        long length = message.length() + (long) (Integer.BYTES + QUEUE_LENGTH) * targets.size() + runLength();
        for (int i = 0; i < redelivering.size(); i++) {
            length += flags.lengthToFlag(redelivering.get(i), foundNumber);
        }
        return length;
    }

    /** The size of the messages that wait for {@link #endRun}. */
    public int runLength() {
        return messageBatchRecordBuilder.length();
    }

    /**
     * Relocates the queued messages of a batch. Runs of them stay batches: with a record each, the copies of a segment
     * might not fit into the reserve of a full disk.
     *
     * @param hasRoomFor whether the disk has space for a copy of this size
     * @return false if messages are left for lack of space
     */
    public boolean relocateBatch(JournalMessageRecord batch, long position, LongPredicate hasRoomFor) {
        endRun();
        do {
            StoredMessage message = batch.stored();
            boolean isQueued = find(batch.number(), batch, position);
            if (isQueued && !hasRoomFor.test(lengthToCopy(message))) {
                endRun();
                return false;
            } else if (isQueued && !targets.isEmpty() && isCopiedAsSent(message, RECORD_LENGTH)) {
                addToRun(batch.number(), message);
            } else if (isQueued) {
                long number = batch.number();
                repoint(
                        found,
                        effects.messageRelocated(number, targets.isEmpty(), targets, histories, duesMs, message));
            }
        } while (batch.next());
        endRun();
        return true;
    }

    private void addToRun(long number, StoredMessage message) {
        if (runEnds.isEmpty() || number != runNumber + runEnds.size() || !runTargets.tryAdd(targets)) {
            endRun();
            runTargets.tryAdd(targets);
            runNumber = number;
        }
        messageBatchRecordBuilder.add(message.buffer(), message.offset(), message.length(), message.checksumToKeep());
        runEntries.addAll(found);
        runEnds.addInt(runEntries.size());
    }

    /**
     * Whether the copy can do without the delivery counts and due times of the found entries. On a full disk, copies
     * must not be larger than their originals, so counts and redelivery delays are given up if the reserve has no room
     * for them. This method then journals the {@link RedeliveryFlags} that replace them.
     *
     * @param extraLength by how much a copy with them exceeds the original, besides their own size
     */
    private boolean isCopiedAsSent(StoredMessage message, int extraLength) {
        encoded.wrap(message.buffer(), message.offset(), message.length());
        for (int i = 0; i < targets.size(); i++) {
            // A message that was delivered before its own due time has been rescheduled, which must not be lost.
            if (histories.getInt(i) != 0 && encoded.dueMs() > clock.time()) {
                return false;
            } else if (histories.getInt(i) == 0
                    && duesMs.getLong(i) != encoded.dueMs()
                    && !(duesMs.getLong(i) == 0 && isDueOnFullDisk())) {
                return false;
            }
        }
        long growth = extraLength + (long) QUEUE_LENGTH * targets.size();
        if (redelivering.isEmpty()) {
            return true;
        } else if (growth <= 0 || effects.reserve().admit(DiskUse.DELIVERY_COUNTS, 0, growth)) {
            return false;
        }
        redelivering.forEach(queue -> flags.onCountOmitted(queue, foundNumber));
        return true;
    }

    /** A due time that has passed means the same as none, unless the clock is set back. */
    private boolean isDueOnFullDisk() {
        return effects.reserve().isDiskFull() && encoded.dueMs() <= clock.time();
    }

    /** Writes the messages that wait to form a batch, before the queues may change. Returns whether there were any. */
    public boolean endRun() {
        boolean isAny = messageBatchRecordBuilder.count() > 0;
        if (isAny) {
            long copy = effects.messageBatch(runTargets.header(runNumber, 0, 0, true), messageBatchRecordBuilder);
            int from = 0;
            for (int i = 0; i < runEnds.size(); i++) {
                repoint(runEntries.subList(from, runEnds.getInt(i)), copy);
                from = runEnds.getInt(i);
            }
            messageBatchRecordBuilder.clear();
            runTargets.clear();
            runEntries.clear();
            runEnds.clear();
        }
        return isAny;
    }

    /** @param entries all that refer to one message */
    private void repoint(List<Entry> entries, long position) {
        origins.add(
                position, entries.getFirst().chunk().position(entries.getFirst().index()));
        for (Entry entry : entries) {
            references.release(entry.chunk(), entry.index());
            entry.chunk().relocate(entry.index(), position, entries.size());
            references.retain(entry.chunk(), entry.index());
        }
    }
}
