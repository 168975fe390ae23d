package io.epona.tools.inspect;

import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import java.util.HashMap;
import java.util.Map;

/** Tracks the messages of large transactions that have not been committed. */
final class LargeTransactionTally {
    /** By transaction, destination, and ordinal within the transaction. */
    private final Map<Long, Map<Long, Long2ObjectHashMap<MessageRecordLocation>>> byTransaction = new HashMap<>();

    /** Adds a message, or updates its position after relocation. */
    void add(JournalEffectDescription effect, long position, int recordLength) {
        byTransaction
                .computeIfAbsent(effect.number("transaction"), key -> new HashMap<>())
                .computeIfAbsent(effect.number("destination"), key -> new Long2ObjectHashMap<>())
                .put(effect.number("place"), MessageRecordLocation.of(effect, position, recordLength));
    }

    /** Removes and returns, by ordinal, the messages that a committed transaction sent to a destination. */
    Map<Long, MessageRecordLocation> take(long transaction, long destination) {
        Map<Long, MessageRecordLocation> taken =
                byTransaction.getOrDefault(transaction, new HashMap<>()).remove(destination);
        return taken == null ? Map.of() : taken;
    }

    /** The bytes that an uncommitted transaction occupies in the log. */
    long length(long transaction) {
        long length = 0;
        for (Map<Long, MessageRecordLocation> sent :
                byTransaction.getOrDefault(transaction, Map.of()).values()) {
            for (MessageRecordLocation each : sent.values()) {
                length += each.recordLength();
            }
        }
        return length;
    }
}
