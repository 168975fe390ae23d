package io.epona.broker.transaction.large;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.transaction.large.LargeTransaction.DestinationSends;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Iterates over parts of a large transaction in send order. The parts must not change meanwhile. */
public final class LargeTransactionIterator {
    private static final long END = Long.MAX_VALUE;

    private final PriorityQueue<PriorityCursor> others =
            new PriorityQueue<>(Comparator.comparingLong(PriorityCursor::ordinal));
    private PriorityCursor cursor;

    public LargeTransactionIterator(List<DestinationSends> parts) {
        this(parts, 0);
    }

    /** Starts after the message with this ordinal. */
    LargeTransactionIterator(List<DestinationSends> parts, long afterOrdinal) {
        for (DestinationSends sends : parts) {
            for (int priority = 0; priority < MessageQueue.PRIORITIES; priority++) {
                PriorityCursor added = new PriorityCursor(sends, priority);
                added.seek(afterOrdinal);
                if (added.ordinal() != END) {
                    others.add(added);
                }
            }
        }
    }

    /** Advances to the next message, and returns false if there is none. */
    public boolean next() {
        if (cursor != null) {
            cursor.step();
        }
        PriorityCursor first = others.peek();
        if (first != null && (cursor == null || first.ordinal() < cursor.ordinal())) {
            PriorityCursor former = cursor;
            cursor = others.poll();
            if (former != null && former.ordinal() != END) {
                others.add(former);
            }
        }
        return cursor != null && cursor.ordinal() != END;
    }

    /** The part of the current message. */
    public DestinationSends sends() {
        return cursor.sends;
    }

    /** The priority of the current message. */
    public int priority() {
        return cursor.priority;
    }

    /** The chunk of the current message. */
    public QueueEntryChunk chunk() {
        return cursor.chunk;
    }

    /** The index of the current message in {@link #chunk()}. */
    public int index() {
        return cursor.index;
    }

    /** The messages of one priority in one part. */
    private static final class PriorityCursor {
        private final DestinationSends sends;
        private final int priority;
        private QueueEntryChunk chunk;
        private int index;

        private PriorityCursor(DestinationSends sends, int priority) {
            this.sends = sends;
            this.priority = priority;
        }

        private void seek(long afterOrdinal) {
            chunk = sends.messages().entries().chunkBeyond(priority, afterOrdinal);
            index = chunk == null ? 0 : chunk.indexAfter(afterOrdinal);
        }

        private void step() {
            if (chunk != null && ++index == chunk.size()) {
                seek(chunk.lastNumber());
            }
        }

        private long ordinal() {
            return chunk == null ? END : chunk.number(index);
        }
    }
}
