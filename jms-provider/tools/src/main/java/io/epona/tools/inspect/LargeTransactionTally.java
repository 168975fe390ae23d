package io.epona.tools.inspect;

import io.epona.broker.message.queue.QueueMemory;
import io.epona.tools.inspect.EffectRows.PendingAdded;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the messages of large transactions that have not been committed. A rollback has no record, so it frees
 * nothing.
 */
final class LargeTransactionTally {
    private final QueueMemory memory;
    /** By transaction and destination. */
    private final Map<Long, Map<Long, Sends>> byTransaction = new HashMap<>();

    /**
     * The sends of a transaction to one destination.
     *
     * @param first one message, which names the destination
     * @param byOrdinal all messages, by their ordinal within the transaction
     */
    record Sends(StoredMessageRow first, PagedMessageIndex byOrdinal) {}

    LargeTransactionTally(QueueMemory memory) {
        this.memory = memory;
    }

    /** Adds a message, or updates its position after relocation. */
    void add(PendingAdded effect, long position, int recordLength) {
        byTransaction
                .computeIfAbsent(effect.transaction(), _ -> new HashMap<>())
                .computeIfAbsent(effect.destination(), _ -> new Sends(effect.message(), new PagedMessageIndex(memory)))
                .byOrdinal()
                .put(effect.ordinal(), position, recordLength, 0);
    }

    /** Removes and returns what a committed transaction sent to a destination; null if that is nothing. */
    Sends take(long transaction, long destination) {
        Map<Long, Sends> parts = byTransaction.getOrDefault(transaction, new HashMap<>());
        Sends taken = parts.remove(destination);
        if (parts.isEmpty()) {
            byTransaction.remove(transaction);
        }
        return taken;
    }

    /** The bytes that an uncommitted transaction occupies in the log. */
    long length(long transaction) {
        return byTransaction.getOrDefault(transaction, Map.of()).values().stream()
                .mapToLong(sends -> sends.byOrdinal().length())
                .sum();
    }

    void discard() {
        byTransaction
                .values()
                .forEach(parts ->
                        parts.values().forEach(sends -> sends.byOrdinal().discard()));
        byTransaction.clear();
    }
}
