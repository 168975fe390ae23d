package io.epona.broker.transaction.large;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.message.queue.QueueHeapEstimator;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.BodyReference;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.LargeTransactionRecordEncoder;
import io.epona.broker.storage.effect.LargeTransactionRecordEncoder.PendingFields;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.transaction.large.LargeTransaction.DestinationSends;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The open large transactions. Their messages are journaled as they are sent, but stay invisible. A commit takes one
 * small record and a rollback none: recovery drops all messages whose transaction was not committed and does not belong
 * to a prepared branch.
 *
 * <p>An uncommitted message has an ordinal within its transaction instead of a message number. The commit gives it a
 * number: its ordinal plus the transaction's <em>shift</em>. Its journal record keeps the ordinal until it is copied.
 */
public final class LargeTransactionStore implements JournaledState {
    private static final long NONE = -1;
    /** Per record. */
    private static final int MAX_CANCELLED = 1024;

    private static final IntArrayList NO_ROUTES = new IntArrayList();

    private final JournalEffectWriter effects;
    private final JournalReferenceCounts references;
    private final ExternalBodyStore bodies;
    private final MessageHistoryMetadata history;
    private final LargeTransactionRecordEncoder encoder;
    private final EncodedMessage encoded = new EncodedMessage();
    private final MessageGroupReader groups = new MessageGroupReader();
    private final Long2ObjectHashMap<LargeTransaction> byNumber = new Long2ObjectHashMap<>();
    /** The shift of each committed transaction, for as long as the journal may have records with its ordinals. */
    private final Long2LongHashMap shifts = new Long2LongHashMap(NONE);

    /** The positions of those transactions' commit records. */
    private final Long2LongHashMap positions = new Long2LongHashMap(NONE);

    private final QueueMemory queueMemory;

    public LargeTransactionStore(
            JournalEffectWriter effects,
            JournalReferenceCounts references,
            ExternalBodyStore bodies,
            MessageHistoryMetadata history,
            QueueMemory queueMemory) {
        this.queueMemory = queueMemory;
        this.bodies = bodies;
        this.history = history;
        this.effects = effects;
        this.references = references;
        this.encoder = new LargeTransactionRecordEncoder(effects);
    }

    /**
     * Like {@link #begin}, during recovery. The entries are paged: a rollback has no record, so recovery holds every
     * transaction that was rolled back until the end of the log.
     */
    public LargeTransaction beginRecovered(long number) {
        return begin(number, queueMemory);
    }

    /** @param number must not be used by any message or other transaction */
    public LargeTransaction begin(long number) {
        return begin(number, new QueueMemory(QueueMemorySettings.UNPAGED));
    }

    private LargeTransaction begin(long number, QueueMemory memory) {
        LargeTransaction transaction = new LargeTransaction(number, memory);
        LargeTransaction former = byNumber.put(number, transaction);
        assert former == null : "duplicate transaction number";
        return transaction;
    }

    /** Journals a message, which stays invisible until the transaction commits. */
    public void store(LargeTransaction transaction, SendDestination destination, StoredMessage message) {
        encoded.wrap(message.buffer(), message.offset(), message.length());
        long group = groups.groupOf(encoded);
        boolean isSpilled = destination.number() == 0 || !encoded.isPersistent();
        long ordinal = transaction.nextOrdinal();
        bodies.addReference(message, transaction.number(), ordinal, !isSpilled);
        long position = encoder.added(
                new PendingFields(transaction.number(), ordinal, destination.number(), isSpilled), message);
        int traits = QueueEntryAttributes.of(1, isSpilled, 0);
        references.retain(position, QueueEntryAttributes.share(message.size(), traits));
        MessageQueue messages = transaction.part(destination).messages();
        messages.add(
                ordinal, position, message.size(), encoded.priority(), encoded.expirationMs(), encoded.dueMs(), traits);
        if (group != MessageGroupKey.NONE) {
            messages.setLastGroup(encoded.priority(), group);
        }
    }

    /** Counts the open transactions against the heap budget. */
    public void count(HeapBudget.Tally tally) {
        for (LargeTransaction transaction : byNumber.values()) {
            for (DestinationSends sends : transaction.parts()) {
                tally.add(ObjectSizeEstimates.DESTINATION);
                QueueHeapEstimator.count(sends.messages(), tally::add);
            }
        }
    }

    /** The open transaction with this number, or null. */
    public LargeTransaction find(long number) {
        return byNumber.get(number);
    }

    /** Discards the messages of a transaction. */
    public void rollBack(LargeTransaction transaction) {
        byNumber.remove(transaction.number());
        for (DestinationSends sends : transaction.parts()) {
            sends.messages().entries().forEach(references::release);
            sends.messages().retire();
        }
    }

    /** Like {@link #rollBack} during recovery, when no segment is retained yet. */
    public void discardRecovered(LargeTransaction transaction) {
        byNumber.remove(transaction.number());
        transaction.parts().forEach(sends -> sends.messages().retire());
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

    /** Keeps the duplicates that a commit has dropped out of the history, within its record group. */
    void cancel(LongArrayList numbers) {
        for (int from = 0; from < numbers.size(); from += MAX_CANCELLED) {
            LongArrayList part = new LongArrayList();
            part.addAll(numbers.subList(from, Math.min(numbers.size(), from + MAX_CANCELLED)));
            history.onRescheduled(part, MessageHistoryMetadata.CANCELLED);
        }
    }

    /**
     * Completes a committed transaction, within a record group; see {@link #noteCommitted}.
     *
     * @param destinations the numbers of the destinations that receive its messages
     */
    void end(LargeTransaction transaction, long shift, long position, IntArrayList destinations) {
        history.onCommitted(transaction.number(), shift + transaction.lastOrdinal(), destinations);
        byNumber.remove(transaction.number());
        noteCommitted(transaction.number(), shift, position);
        for (DestinationSends sends : transaction.parts()) {
            // The sends of a recovered branch have pages, and a share of the queue cache.
            if (sends.messages().isPaged()) {
                sends.messages().retire();
            }
        }
    }

    /**
     * Records that a transaction was committed.
     *
     * @param shift the difference between its message numbers and their ordinals
     * @param position the position of the commit record
     */
    public void noteCommitted(long number, long shift, long position) {
        history.restoreCommit(number, shift);
        bodies.onCommitted(number, shift);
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
        for (LargeTransaction transaction : List.copyOf(byNumber.values())) {
            if (!prepared.contains(transaction.number())) {
                discardRecovered(transaction);
            }
        }
        positions.replaceAll((_, position) -> position == 0 ? (Long) checkpointPosition : position);
    }

    /**
     * Called once the journal is open. Retains the segments with messages of open transactions, and releases the bodies
     * of their non-persistent messages, which the restart has discarded.
     */
    public void retainAll() {
        byNumber.values()
                .forEach(transaction -> transaction.parts().forEach(sends -> references.retainAll(sends.messages())));
        bodies.forgetReferences(reference -> reference.transaction() != 0
                && !reference.isHistory()
                && byNumber.containsKey(reference.transaction())
                && !hasMessage(find(reference.transaction()), reference));
    }

    private static boolean hasMessage(LargeTransaction transaction, BodyReference reference) {
        boolean[] isFound = {false};
        for (DestinationSends sends : transaction.parts()) {
            sends.messages().entries().visit(reference.number(), reference.priority(), (_, _) -> isFound[0] = true);
        }
        return isFound[0];
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> statements = new ArrayList<>();
        for (LargeTransaction transaction : byNumber.values()) {
            for (DestinationSends sends : transaction.parts()) {
                for (int priority = 0; priority < MessageQueue.PRIORITIES; priority++) {
                    addStatements(transaction, sends, priority, statements);
                }
            }
        }
        shifts.forEachLong((number, shift) -> statements.add(journalEffectWriter ->
                new LargeTransactionRecordEncoder(journalEffectWriter).committed(number, shift, NO_ROUTES)));
        return statements;
    }

    /** Adds a checkpoint record for each chunk that the part currently has. */
    private void addStatements(
            LargeTransaction transaction,
            DestinationSends sends,
            int priority,
            List<Consumer<JournalEffectWriter>> statements) {
        QueueEntryChunk run = sends.messages().entries().chunkAfter(priority, 0);
        while (run != null) {
            QueueEntryChunk stated = run;
            statements.add(journalEffectWriter -> {
                if (find(transaction.number()) == transaction) {
                    new LargeTransactionRecordEncoder(journalEffectWriter)
                            .indexed(transaction.number(), sends.destination(), priority, stated);
                }
            });
            run = sends.messages().entries().chunkAfter(priority, run.lastNumber());
        }
    }

    /** The shift of a transaction, negative if it was not committed. */
    public long shift(long number) {
        return shifts.get(number);
    }

    /** A commit is not rewritten. */
    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        // Compaction copies the transaction's messages individually, with their numbers.
    }

    /**
     * Drops the shifts of transactions committed before the position. Their messages precede the commit, and have been
     * copied with their numbers or dropped.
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
     * Copies a message of an open transaction to the end of the journal, if the transaction still refers to this
     * record.
     *
     * @param priority the message's priority
     * @param position the record's position
     */
    public void relocate(LargeTransaction transaction, JournalMessageRecord record, int priority, long position) {
        StoredMessage message = record.stored();
        QueueEntryVisitor relocation = (chunk, index) -> {
            if (chunk.position(index) == position) {
                PendingFields fields = new PendingFields(
                        transaction.number(), record.number(), record.destination(), record.isSpilled());
                references.release(chunk, index);
                chunk.relocate(index, encoder.added(fields, message), 1);
                references.retain(chunk, index);
            }
        };
        for (DestinationSends sends : transaction.parts()) {
            if (sends.destination() == record.destination()) {
                sends.messages().entries().visit(record.number(), priority, relocation);
            }
        }
    }

    /** Reports transactions that no session or branch has added to the audit: their segments would never be dropped. */
    public void audit(ReferenceCountCheck check) {
        for (LargeTransaction transaction : byNumber.values()) {
            if (!transaction.parts().stream().allMatch(sends -> check.has(sends.messages()))) {
                check.report("large transaction has no owner: transaction=" + transaction.number());
            }
        }
    }
}
