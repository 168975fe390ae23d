package io.epona.broker.admin;

import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.queue.CandidateFetcher;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the messages of one bulk request. The queue may change while the request is parked, so its batch is then
 * collected again. This class keeps what the earlier attempts have read, which the read cache may have evicted.
 */
final class BulkReads {
    private final QueuedMessageReader reader;
    /** Null for all messages. */
    private final QueueEntryFilter filter;

    private final CandidateFetcher candidates = new CandidateFetcher();
    private final BatchGrowth growth = new BatchGrowth();
    private final Map<Long, Boolean> matchByNumber = new HashMap<>();
    private Map<Long, StoredMessage> copyByNumber = Map.of();

    BulkReads(QueuedMessageReader reader, QueueEntryFilter filter) {
        this.reader = reader;
        this.filter = filter;
    }

    /** Whether the selector accepts a message. Also false if the budget then awaits a read. */
    boolean matches(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
        if (filter == null) {
            return true;
        } else if (!matchByNumber.containsKey(chunk.number(index)) && !candidates.fetch(filter, chunk, index, budget)) {
            return false;
        }
        budget.chargeMessage(chunk.length(index), filter.cost());
        return matchByNumber.computeIfAbsent(chunk.number(index), _ -> filter.matches(chunk, index));
    }

    /** Whether {@link #intact} would not wait for the disk. */
    boolean fetch(QueueEntryChunk chunk, int index, int aheadCount) {
        return copyByNumber.containsKey(chunk.number(index)) || reader.fetch(chunk, index, aheadCount);
    }

    /** See {@link QueuedMessageReader#intact}. */
    StoredMessage intact(QueueEntryChunk chunk, int index) {
        StoredMessage copy = copyByNumber.get(chunk.number(index));
        return copy != null ? copy : reader.intact(chunk, index);
    }

    /** See {@link BatchGrowth#shouldWait}. */
    boolean shouldWait(int examinedCount) {
        return growth.shouldWait(examinedCount);
    }

    /** Keeps copies of just these fetched messages. */
    void keep(List<QueueEntryChunk> chunks, IntArrayList indexes) {
        Map<Long, StoredMessage> kept = new HashMap<>();
        for (int i = 0; i < chunks.size(); i++) {
            long number = chunks.get(i).number(indexes.getInt(i));
            // The fetch that has missed may be reading a page again that this message shares.
            boolean isFetched = fetch(chunks.get(i), indexes.getInt(i), 0);
            StoredMessage message = isFetched ? intact(chunks.get(i), indexes.getInt(i)) : null;
            if (message != null) {
                kept.put(number, copyByNumber.containsKey(number) ? message : copyOf(message));
            }
        }
        copyByNumber = kept;
    }

    private static StoredMessage copyOf(StoredMessage message) {
        NioBuffer copy = new NioBuffer();
        copy.wrap(message.bytes());
        return new StoredMessage(copy, 0, message.length(), message.checksumToKeep());
    }
}
