package io.epona.broker.recovery;

import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.PendingAddedDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.effects.PendingIndexedDecoder;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.queue.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PackedEntries;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransaction.DestinationSends;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;

/** Restores large transactions from the effects in the journal: open ones, and the messages of committed ones. */
public final class LargeTransactionRecovery {
    private final LargeTransactionStore large;
    private final ExternalBodyStore bodies;
    private final SentMessageRouter router;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final JournalMessageRecord added = new JournalMessageRecord();
    private final PendingIndexedDecoder indexed = new PendingIndexedDecoder();
    private final PendingCommittedDecoder committed = new PendingCommittedDecoder();
    private final PackedEntries packed = new PackedEntries();
    private final EncodedMessage message = new EncodedMessage();
    private final MessageGroupReader groups = new MessageGroupReader();
    /** The transactions that belong to prepared XA branches. */
    private final LongHashSet claimed = new LongHashSet();

    public LargeTransactionRecovery(LargeTransactionStore large, ExternalBodyStore bodies, SentMessageRouter router) {
        this.bodies = bodies;
        this.large = large;
        this.router = router;
    }

    /**
     * Applies an effect if it concerns a large transaction.
     *
     * @param queues looks up queues by number, including those whose creation record has not been read yet
     * @return false for any other effect
     */
    boolean apply(int type, DirectBuffer buffer, int offset, long position, IntFunction<MessageQueue> queues) {
        switch (type) {
            case PendingAddedDecoder.TEMPLATE_ID -> add(buffer, offset, position);
            case PendingIndexedDecoder.TEMPLATE_ID -> restoreRun(buffer, offset);
            case PendingCommittedDecoder.TEMPLATE_ID -> commit(buffer, offset, position, queues);
            default -> {
                return false;
            }
        }
        return true;
    }

    private LargeTransaction transaction(long number) {
        router.resumeAfter(number);
        LargeTransaction known = large.find(number);
        return known == null ? large.begin(number) : known;
    }

    private void add(DirectBuffer buffer, int offset, long position) {
        added.wrap(PendingAddedDecoder.TEMPLATE_ID, buffer, offset);
        LargeTransaction transaction = transaction(added.transaction());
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

    private void restoreRun(DirectBuffer buffer, int offset) {
        indexed.wrapAndApplyHeader(buffer, offset, header);
        LargeTransaction transaction = transaction(indexed.transaction());
        DestinationSends sends = transaction.part((int) indexed.destination());
        int length = indexed.entriesLength();
        int start = indexed.limit() + PendingIndexedDecoder.entriesHeaderLength();
        packed.copy(buffer, start, length, indexed.count(), null);
        transaction.resumeAfter(sends.messages().recovery().restore(indexed.priority(), packed));
    }

    private void commit(DirectBuffer buffer, int offset, long position, IntFunction<MessageQueue> queues) {
        committed.wrapAndApplyHeader(buffer, offset, header);
        long number = committed.transaction();
        long shift = committed.shift();
        Int2ObjectHashMap<IntArrayList> routes = new Int2ObjectHashMap<>();
        for (PendingCommittedDecoder.RoutesDecoder route : committed.routes()) {
            routes.computeIfAbsent((int) route.destination(), key -> new IntArrayList())
                    .addInt((int) route.queue());
        }
        router.resumeAfter(shift);
        large.noteCommitted(number, shift, position);
        LargeTransaction transaction = large.find(number);
        if (transaction != null) {
            router.resumeAfter(shift + transaction.lastOrdinal());
            // Another record of the group may have routes for the rest.
            List<DestinationSends> moved = new ArrayList<>(transaction.parts());
            moved.removeIf(sends -> !routes.containsKey(sends.destination()));
            LargeTransactionIterator iterator = new LargeTransactionIterator(moved);
            while (iterator.next()) {
                move(iterator, shift, routes.get(iterator.sends().destination()), queues);
            }
            moved.forEach(sends -> sends.messages().retire());
        }
    }

    private static void move(
            LargeTransactionIterator iterator, long shift, IntArrayList targets, IntFunction<MessageQueue> queues) {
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
    }
}
