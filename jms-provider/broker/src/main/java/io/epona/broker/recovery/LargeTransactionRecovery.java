package io.epona.broker.recovery;

import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.effects.PendingIndexedDecoder;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PackedEntries;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.EffectHandler;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransaction.DestinationSends;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;

/** Restores large transactions from the effects in the journal: open ones, and the messages of committed ones. */
public final class LargeTransactionRecovery implements EffectHandler.LargeTransactions {
    private final LargeTransactionStore large;
    private final ExternalBodyStore bodies;
    private final MessageNumberSequence numbers;
    private final IntFunction<MessageQueue> queues;
    private final JournalMessageRecord added = new JournalMessageRecord();
    private final PackedEntries packed = new PackedEntries();
    private final EncodedMessage message = new EncodedMessage();
    private final MessageGroupReader groups = new MessageGroupReader();
    /** The transactions that belong to prepared XA branches. */
    private final LongHashSet claimed = new LongHashSet();

    /** By transaction, the position of its last record in the log; 0 if only the checkpoint has it. */
    private final Map<Long, Long> lastPositions = new HashMap<>();

    /** @param queues looks up queues by number, including those whose creation record has not been read yet */
    public LargeTransactionRecovery(
            LargeTransactionStore large,
            ExternalBodyStore bodies,
            MessageNumberSequence numbers,
            IntFunction<MessageQueue> queues) {
        this.queues = queues;
        this.bodies = bodies;
        this.large = large;
        this.numbers = numbers;
    }

    private LargeTransaction transaction(long number) {
        numbers.resumeAfter(number);
        LargeTransaction known = large.find(number);
        return known == null ? large.beginRecovered(number) : known;
    }

    @Override
    public void onPendingAdded(int type, DirectBuffer buffer, int offset, long position) {
        added.wrap(type, buffer, offset);
        LargeTransaction transaction = transaction(added.transaction());
        lastPositions.put(transaction.number(), position);
        long ordinal = added.number();
        transaction.resumeAfter(ordinal);
        if (!added.isSpilled()) {
            int length = added.stored().size();
            bodies.restoreReference(added);
            message.wrap(buffer, added.offset(), added.length());
            int priority = message.priority();
            long dueMs = message.dueMs();
            MessageQueue messages = transaction.part(added.destination()).messages();
            int traits = QueueEntryAttributes.of(1, false, 0);
            messages.recovery().restore(ordinal, position, length, priority, message.expirationMs(), dueMs, traits);
            long group = groups.groupOf(message);
            if (group != MessageGroupKey.NONE) {
                messages.recovery().restoreGroup(ordinal, priority, group);
            }
        }
    }

    @Override
    public void onPendingIndexed(PendingIndexedDecoder indexed, long position) {
        LargeTransaction transaction = transaction(indexed.transaction());
        lastPositions.put(transaction.number(), position);
        DestinationSends sends = transaction.part((int) indexed.destination());
        int length = indexed.entriesLength();
        int start = indexed.limit() + PendingIndexedDecoder.entriesHeaderLength();
        packed.copy(indexed.buffer(), start, length, indexed.count(), null);
        transaction.resumeAfter(sends.messages().recovery().restore(indexed.priority(), packed));
    }

    @Override
    public void onPendingCommitted(PendingCommittedDecoder committed, long position) {
        long number = committed.transaction();
        long shift = committed.shift();
        Int2ObjectHashMap<IntArrayList> routes = new Int2ObjectHashMap<>();
        for (PendingCommittedDecoder.RoutesDecoder route : committed.routes()) {
            routes.computeIfAbsent((int) route.destination(), _ -> new IntArrayList())
                    .addInt((int) route.queue());
        }
        numbers.resumeAfter(shift);
        large.noteCommitted(number, shift, position);
        LargeTransaction transaction = large.find(number);
        if (transaction != null) {
            numbers.resumeAfter(shift + transaction.lastOrdinal());
            // Another record of the group may have routes for the rest.
            List<DestinationSends> moved = new ArrayList<>(transaction.parts());
            moved.removeIf(sends -> !routes.containsKey(sends.destination()));
            LargeTransactionIterator iterator = new LargeTransactionIterator(moved);
            while (iterator.next()) {
                move(iterator, shift, routes.get(iterator.sends().destination()));
            }
            moved.forEach(sends -> sends.messages().retire());
        }
    }

    private void move(LargeTransactionIterator iterator, long shift, IntArrayList targets) {
        QueueEntryChunk chunk = iterator.chunk();
        int index = iterator.index();
        int traits = QueueEntryAttributes.of(targets.size(), false, 0);
        long number = shift + chunk.number(index);
        long group = MessageGroupKey.asSent(chunk.group(index));
        for (int i = 0; i < targets.size(); i++) {
            MessageQueue queue = queues.apply(targets.getInt(i));
            queue.recovery()
                    .restore(
                            number,
                            chunk.position(index),
                            chunk.length(index),
                            iterator.priority(),
                            chunk.expirationMs(index),
                            chunk.dueMs(index),
                            traits);
            if (group != MessageGroupKey.NONE) {
                queue.recovery().restoreGroup(number, iterator.priority(), group);
            }
        }
    }

    /**
     * A rollback has no record. But compaction copies the messages of an open transaction, so one without any in the
     * log has ended.
     */
    void forgetBefore(long position) {
        lastPositions.forEach((number, last) -> {
            if (last < position) {
                large.discardRecovered(large.find(number));
            }
        });
        lastPositions.values().removeIf(last -> last < position);
    }

    /** Marks a transaction as part of a prepared branch and returns it, or null if it is unknown. */
    LargeTransaction claim(long number) {
        claimed.add(number);
        return large.find(number);
    }

    /**
     * Called after the whole journal is read.
     *
     * @param checkpointPosition transactions that appear only in the checkpoint were committed before this position
     */
    void finish(long checkpointPosition) {
        large.finishRecovery(claimed, checkpointPosition);
        lastPositions.clear();
    }
}
