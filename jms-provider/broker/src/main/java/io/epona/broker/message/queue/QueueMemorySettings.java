package io.epona.broker.message.queue;

import io.epona.broker.message.page.ScratchFile;
import java.util.function.Supplier;

/**
 * How a broker stores the entries of its queues.
 *
 * @param chunkCapacity how many entries a chunk holds: from 4 to {@link QueueEntryChunk#CAPACITY}
 * @param cacheBytes the heap for entries, beyond which they are paged out
 * @param pageFiles gives each incarnation of a broker its page file; null if all entries stay in the heap
 */
public record QueueMemorySettings(int chunkCapacity, long cacheBytes, Supplier<ScratchFile> pageFiles) {
    /** Chunks of the full capacity, and no paging. */
    public static final QueueMemorySettings UNPAGED = new QueueMemorySettings(QueueEntryChunk.CAPACITY, 0, null);

    /** By default the queue cache is this fraction of the heap budget. */
    private static final int CACHE_PARTS = 8;

    /** With less, the chunks that one queue works on would displace each other. */
    private static final int MIN_CACHE_BYTES = 1024 * 1024;

    /**
     * Returns the settings for a broker or tool with a disk.
     *
     * @param cacheBytes 0 for the default; the heap budget or more disables paging
     */
    public static QueueMemorySettings of(long cacheBytes, long heapBudget, ScratchFile pageFile) {
        return cacheBytes >= heapBudget
                ? UNPAGED
                : new QueueMemorySettings(
                        QueueEntryChunk.CAPACITY,
                        cacheBytes == 0 ? heapBudget / CACHE_PARTS : Math.max(cacheBytes, MIN_CACHE_BYTES),
                        () -> pageFile);
    }
}
