package io.epona.broker.message.queue;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Frees the memory of removed entries in chunks that a few messages keep alive, for all queues of a broker.
 *
 * <p>Compaction changes indexes, so a removal only lists its chunk, and {@link #run} does the work when no caller holds
 * an index. The most recently listed chunks are spared: in a queue that is consumed in order, a sparse chunk is about
 * to be dropped anyway. Event loop only.
 */
public final class SparseChunkCompactor {
    /** A chunk is sparse if it has at least this many entries per live one. */
    private static final int SPARSE_RATIO = 4;

    /** A chunk that still grows is left alone while it has less than this fraction of the capacity. */
    private static final int GROWING_PARTS = 8;

    /** One chunk is spared for this many slots of capacity. */
    private static final int SLOTS_PER_SPARED = 32;

    private final int chunkCapacity;
    private final Set<QueueEntryChunk> listed = new LinkedHashSet<>();
    private long compactionCount;

    /** @param chunkCapacity how many slots of a chunk the queues use: from 4 to {@link QueueEntryChunk#CAPACITY} */
    SparseChunkCompactor(int chunkCapacity) {
        this.chunkCapacity = chunkCapacity;
    }

    int chunkCapacity() {
        return chunkCapacity;
    }

    /** How often a listed chunk was compacted. */
    public long compactionCount() {
        return compactionCount;
    }

    /** Lists a chunk if it is sparse. */
    void offer(QueueEntryChunk chunk) {
        if (!chunk.isListedAsSparse() && isSparse(chunk)) {
            chunk.setListedAsSparse(true);
            listed.add(chunk);
        }
    }

    /** Unlists a chunk that has no live entries, so that it can be collected. */
    void remove(QueueEntryChunk chunk) {
        if (chunk.isListedAsSparse()) {
            chunk.setListedAsSparse(false);
            listed.remove(chunk);
        }
    }

    private boolean isSparse(QueueEntryChunk chunk) {
        // A chunk that is paged out has no memory to free, and compacting it would wait for a read.
        return chunk.liveCount() > 0
                && !chunk.isPagedOut()
                && chunk.liveCount() * SPARSE_RATIO <= chunk.size()
                && (chunk.size() >= chunkCapacity / GROWING_PARTS
                        || chunk != chunk.lane().last());
    }

    /** Compacts the listed chunks. The work is in proportion to the removals since the last call. */
    public void run() {
        compactAllBut(chunkCapacity / SLOTS_PER_SPARED);
    }

    void compactAllBut(int sparedCount) {
        while (listed.size() > sparedCount) {
            QueueEntryChunk chunk = listed.iterator().next();
            remove(chunk);
            if (isSparse(chunk)) {
                chunk.lane().compact(chunk);
                compactionCount++;
            }
        }
    }
}
