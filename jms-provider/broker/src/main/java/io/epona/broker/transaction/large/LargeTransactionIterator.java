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
            new PriorityQueue<>(Comparator.comparingLong(PriorityCursor::place));
    private PriorityCursor strand;

    public LargeTransactionIterator(List<DestinationSends> parts) {
        for (DestinationSends part : parts) {
            for (int priority = 0; priority < MessageQueue.PRIORITIES; priority++) {
                PriorityCursor added = new PriorityCursor(part, priority);
                added.step();
                if (added.place() != END) {
                    others.add(added);
                }
            }
        }
    }

    /** Advances to the next message, and returns false if there is none. */
    public boolean next() {
        if (strand != null) {
            strand.step();
        }
        PriorityCursor first = others.peek();
        if (first != null && (strand == null || first.place() < strand.place())) {
            PriorityCursor former = strand;
            strand = others.poll();
            if (former != null && former.place() != END) {
                others.add(former);
            }
        }
        return strand != null && strand.place() != END;
    }

    /** The part of the current message. */
    public DestinationSends part() {
        return strand.part;
    }

    /** The priority of the current message. */
    public int priority() {
        return strand.priority;
    }

    /** The chunk of the current message. */
    public QueueEntryChunk chunk() {
        return strand.chunk;
    }

    /** The index of the current message in {@link #chunk()}. */
    public int index() {
        return strand.index;
    }

    /** The messages of one priority in one part. */
    private static final class PriorityCursor {
        private final DestinationSends part;
        private final int priority;
        private QueueEntryChunk chunk;
        private int index;

        private PriorityCursor(DestinationSends part, int priority) {
            this.part = part;
            this.priority = priority;
        }

        private void step() {
            if (chunk == null) {
                chunk = part.messages().chunkAfter(priority, 0);
            } else if (++index == chunk.size()) {
                chunk = part.messages().chunkAfter(priority, chunk.number(index - 1));
                index = 0;
            }
        }

        private long place() {
            return chunk == null ? END : chunk.number(index);
        }
    }
}
