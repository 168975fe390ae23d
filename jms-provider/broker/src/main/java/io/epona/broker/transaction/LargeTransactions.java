package io.epona.broker.transaction;

import io.epona.broker.agent.HeapBudget;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.destination.Target;
import io.epona.broker.history.History;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryGroup;
import io.epona.broker.queue.EntryTraits;
import io.epona.broker.queue.EntryVisitor;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueFootprint;
import io.epona.broker.selector.GroupReader;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.LogReferences;
import io.epona.broker.store.MessageRecord;
import io.epona.broker.store.PendingEffects;
import io.epona.broker.store.PendingEffects.PendingFields;
import io.epona.broker.store.Recorded;
import io.epona.broker.store.StateAudit;
import io.epona.broker.transaction.LargeTransaction.Part;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The large transactions in progress. Their messages are written to the journal as they are sent, and nobody sees them.
 * To commit a transaction takes one small record, to roll it back takes none: recovery drops all messages whose
 * transaction was neither committed nor belongs to a prepared branch.
 *
 * <p>A message in progress has a place in its transaction instead of a number. With the commit it gets one: its place
 * plus the transaction's <em>shift</em>. In the log it keeps its place until it is copied.
 */
public final class LargeTransactions implements Recorded {
    private static final long NONE = -1;
    private static final IntArrayList NO_ROUTES = new IntArrayList();

    private final EffectWriter effects;
    private final LogReferences references;
    private final History history;
    private final PendingEffects pending;
    private final EncodedMessage encoded = new EncodedMessage();
    private final GroupReader groups = new GroupReader();
    private final Long2ObjectHashMap<LargeTransaction> byNumber = new Long2ObjectHashMap<>();
    /**
     * The shifts of committed transactions, by their numbers, as long as the log may have messages with places of them.
     */
    private final Long2LongHashMap shifts = new Long2LongHashMap(NONE);

    /** Where in the journal these transactions were committed. */
    private final Long2LongHashMap positions = new Long2LongHashMap(NONE);

    public LargeTransactions(EffectWriter effects, LogReferences references, History history) {
        this.history = history;
        this.effects = effects;
        this.references = references;
        this.pending = new PendingEffects(effects);
    }

    /** @param number that no message and no other transaction has */
    public LargeTransaction begin(long number) {
        LargeTransaction transaction = new LargeTransaction(number);
        LargeTransaction former = byNumber.put(number, transaction);
        assert former == null : "number is taken";
        return transaction;
    }

    /** Stores a message of a transaction, which nobody sees before that takes effect. */
    void store(LargeTransaction transaction, Target target, StoredMessage message) {
        encoded.wrap(message.buffer(), message.offset(), message.length());
        long group = groups.groupOf(encoded);
        boolean isSpilled = target.number() == 0 || !encoded.isPersistent();
        long place = transaction.takePlace();
        long position =
                pending.added(new PendingFields(transaction.number(), place, target.number(), isSpilled), message);
        int traits = EntryTraits.of(1, isSpilled, 0);
        references.retain(position, EntryTraits.share(message.length(), traits));
        MessageQueue messages = transaction.part(target).messages();
        messages.add(
                place, position, message.length(), encoded.priority(), encoded.expirationMs(), encoded.dueMs(), traits);
        if (group != EntryGroup.NONE) {
            messages.setLastGroup(encoded.priority(), group);
        }
    }

    /** Counts those in progress against the heap budget. */
    public void count(HeapBudget.Tally tally) {
        for (LargeTransaction transaction : byNumber.values()) {
            for (Part part : transaction.parts()) {
                tally.add(HeapSizes.DESTINATION);
                QueueFootprint.count(part.messages(), tally::add);
            }
        }
    }

    /** The transaction in progress with this number, null if there is none. */
    public LargeTransaction find(long number) {
        return byNumber.get(number);
    }

    /** Drops the messages of a transaction that takes no effect. */
    void rollBack(LargeTransaction transaction) {
        byNumber.remove(transaction.number());
        for (Part part : transaction.parts()) {
            part.messages().forEach(references::release);
            part.messages().retire();
        }
    }

    /** Whether any transaction is in progress. */
    public boolean isAnyOpen() {
        return !byNumber.isEmpty();
    }

    /** Whether a transaction with a number in {@code (after, last]} is in progress. */
    public boolean isAnyOpen(long after, long last) {
        for (LargeTransaction transaction : byNumber.values()) {
            if (transaction.number() > after && transaction.number() <= last) {
                return true;
            }
        }
        return false;
    }

    /**
     * A transaction in progress is committed, within a group of records; see {@link #noteCommitted}.
     *
     * @param destinations the numbers of those that get its messages
     */
    void end(LargeTransaction transaction, long shift, long position, IntArrayList destinations) {
        history.onCommitted(transaction.number(), shift + transaction.lastPlace(), destinations);
        byNumber.remove(transaction.number());
        noteCommitted(transaction.number(), shift, position);
    }

    /**
     * Notes that a transaction was committed.
     *
     * @param shift by which the numbers of its messages are greater than their places
     * @param position where the journal says that it was committed
     */
    public void noteCommitted(long number, long shift, long position) {
        history.restoreCommit(number, shift);
        shifts.put(number, shift);
        positions.put(number, position);
    }

    /**
     * Ends recovery: drops all transactions but those of prepared branches.
     *
     * @param prepared numbers of the transactions of prepared branches
     * @param checkpointPosition where the checkpoint was written; transactions that only the checkpoint names were
     *     committed before it
     */
    public void finishRecovery(LongHashSet prepared, long checkpointPosition) {
        byNumber.values().removeIf(transaction -> !prepared.contains(transaction.number()));
        positions.replaceAll((number, position) -> position == 0 ? (Long) checkpointPosition : position);
    }

    /** The journal is open: the messages of transactions in progress keep their segments from being dropped. */
    public void retainAll() {
        byNumber.values()
                .forEach(transaction -> transaction.parts().forEach(part -> references.retainAll(part.messages())));
    }

    @Override
    public List<Consumer<EffectWriter>> statements() {
        List<Consumer<EffectWriter>> statements = new ArrayList<>();
        for (LargeTransaction transaction : byNumber.values()) {
            for (Part part : transaction.parts()) {
                for (int priority = 0; priority < MessageQueue.PRIORITIES; priority++) {
                    addStatements(transaction, part, priority, statements);
                }
            }
        }
        shifts.forEachLong((number, shift) ->
                statements.add(to -> new PendingEffects(to).committed(number, shift, NO_ROUTES, true)));
        return statements;
    }

    /** Adds a piece for each run of messages that a part of a transaction has now. */
    private void addStatements(
            LargeTransaction transaction, Part part, int priority, List<Consumer<EffectWriter>> statements) {
        EntryChunk run = part.messages().chunkAfter(priority, 0);
        while (run != null) {
            EntryChunk stated = run;
            statements.add(to -> {
                if (find(transaction.number()) == transaction) {
                    new PendingEffects(to).indexed(transaction.number(), part.destination(), priority, stated);
                }
            });
            run = part.messages().chunkAfter(priority, run.number(run.size() - 1));
        }
    }

    /** The shift of a transaction, negative if it was not committed. */
    public long shift(long number) {
        return shifts.get(number);
    }

    /** A commit is not written again: reclaim copies the messages of the transaction one by one, with their numbers. */
    @Override
    public boolean recordAgain(long position, EffectWriter to, int limit) {
        return true;
    }

    /**
     * The shift of a transaction that was committed before the position is needed no more: its messages lay before the
     * commit, and were copied with their numbers or dropped.
     */
    @Override
    public void forgetBefore(long position) {
        positions.entrySet().removeIf(entry -> {
            boolean isGone = entry.getValue() < position;
            if (isGone) {
                shifts.remove(entry.getKey().longValue());
            }
            return isGone;
        });
    }

    /**
     * Copies a message of a transaction in progress to the end of the log, if the transaction still refers to this
     * record.
     *
     * @param priority of the message
     * @param position of the record
     */
    public void relocate(LargeTransaction transaction, MessageRecord record, int priority, long position) {
        StoredMessage message = record.stored();
        EntryVisitor relocation = (chunk, index) -> {
            if (chunk.position(index) == position) {
                PendingFields fields = new PendingFields(
                        transaction.number(), record.number(), record.destination(), record.isSpilled());
                references.release(chunk, index);
                chunk.relocate(index, pending.added(fields, message), 1);
                references.retain(chunk, index);
            }
        };
        for (Part part : transaction.parts()) {
            if (part.destination() == record.destination()) {
                part.messages().show(record.number(), priority, relocation);
            }
        }
    }

    /** Reports transactions that no session or branch has added to the audit: their segments would never be dropped. */
    public void audit(StateAudit audit) {
        for (LargeTransaction transaction : byNumber.values()) {
            if (!transaction.parts().stream().allMatch(part -> audit.has(part.messages()))) {
                audit.report("large transaction has no owner: transaction=" + transaction.number());
            }
        }
    }
}
