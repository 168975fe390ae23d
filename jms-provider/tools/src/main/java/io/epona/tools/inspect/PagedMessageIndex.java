package io.epona.tools.inspect;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import java.util.List;
import java.util.function.ToLongBiFunction;

/**
 * Maps message numbers to their records. It is a broker's queue underneath, so it is paged like one, and takes no more
 * heap than that. Tools keep nothing else per message. Not thread-safe.
 */
public final class PagedMessageIndex {
    /** The position of a message that is absent. */
    public static final long NOWHERE = -1;

    private static final int PRIORITY = 0;

    private final MessageQueue entries;

    /** Receives one entry. */
    public interface Visitor {
        void onEntry(long number, long position, int length);
    }

    public PagedMessageIndex(QueueMemory memory) {
        entries = MessageQueue.unserved(0, "index", memory);
    }

    /**
     * Adds a message, or updates its entry. The higher delivery count stays.
     *
     * @return whether it was absent
     */
    public boolean put(long number, long position, int length, int deliveryCount) {
        long before = size();
        entries.recovery()
                .restore(number, position, length, PRIORITY, 0, 0, QueueEntryAttributes.of(1, false, deliveryCount));
        return size() > before;
    }

    /** @return whether it was present */
    boolean remove(long number) {
        long before = size();
        entries.recovery().removeNumber(number);
        return size() < before;
    }

    /** Does nothing if the message is absent. */
    void setDeliveryCount(long number, int count) {
        entries.recovery().restoreRequeued(number, count, 0);
    }

    /** 0 if the message is absent. */
    long deliveryCount(long number) {
        return read(number, QueueEntryChunk::deliveryCount, 0);
    }

    /** {@link #NOWHERE} if the message is absent. */
    public long position(long number) {
        return read(number, QueueEntryChunk::position, NOWHERE);
    }

    private long read(long number, ToLongBiFunction<QueueEntryChunk, Integer> field, long ifAbsent) {
        long[] value = {ifAbsent};
        entries.entries().visit(number, PRIORITY, (chunk, index) -> value[0] = field.applyAsLong(chunk, index));
        return value[0];
    }

    long size() {
        return entries.messageCount();
    }

    /** The sum of the entries' lengths. */
    long length() {
        return entries.byteCount();
    }

    /** Visits the entries of some indexes by ascending number. Those indexes must not change meanwhile. */
    public static void forEach(List<PagedMessageIndex> indexes, Visitor visitor) {
        // That iterator merges any queues by message number.
        LargeTransactionIterator iterator = new LargeTransactionIterator(indexes.stream()
                .map(each -> new LargeTransaction.DestinationSends(0, 0, null, each.entries))
                .toList());
        while (iterator.next()) {
            QueueEntryChunk chunk = iterator.chunk();
            int index = iterator.index();
            if (!chunk.isGone(index)) {
                visitor.onEntry(chunk.number(index), chunk.position(index), chunk.length(index));
            }
        }
    }

    /** The entries as a queue. */
    public MessageQueue asQueue() {
        return entries;
    }

    /** Frees the entries and their pages, for good. */
    public void discard() {
        entries.retire();
    }
}
