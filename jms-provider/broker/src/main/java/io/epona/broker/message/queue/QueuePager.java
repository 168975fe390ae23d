package io.epona.broker.message.queue;

import io.epona.broker.message.page.PageFile;
import io.epona.journal.JournalReads;
import io.epona.logging.AsyncLogger;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the entries of all queues within the queue cache, by paging out the chunks that have been resident longest.
 *
 * <p>Paging is invisible outside a chunk: a page preserves indexes, handles and states, and any access to an entry
 * pages it in. So a chunk may be paged out whenever another one grows or is paged in, and even a scan of a whole queue
 * stays within the cache. If the page file cannot be written, chunks stay resident and count against the heap budget.
 *
 * <p>Nothing is appended to a chunk that is paged out. So the last chunk of a lane stays while it is small, or a slow
 * queue would get a page for every few messages. Such chunks take at most half of the cache.
 *
 * <p>Paging in blocks unless the chunk was {@linkplain QueueEntryChunk#fetch() fetched}. Confined to the thread that
 * owns the queues.
 */
public final class QueuePager implements QueuePriorityLane.Pager {
    private static final AsyncLogger LOGGER = AsyncLogger.of(QueuePager.class);

    /** Heap size of a {@link ChunkPage} with its address and summary, and of a chunk's node in {@link #resident}. */
    private static final int PAGE_BYTES = 176;

    private static final int NODE_BYTES = 48;

    /** After a failed write, the next attempt follows when the resident chunks have grown by this fraction. */
    private static final int RETRY_PARTS = 8;

    /** The chunks that hold one message of a topic take at most this fraction of the cache. */
    private static final int SHARED_PARTS = 2;

    /** A shorter chunk would save less heap than its page takes. */
    private static final int MIN_SHARED_SIZE = 16;

    private final long cacheBytes;
    private final PageFile file;
    private final PackedEntries packed = new PackedEntries();
    private final Set<QueueEntryChunk> resident = new LinkedHashSet<>();
    private long residentBytes;
    /** Chunks are paged out above this size. It exceeds the cache only after a failed write. */
    private long threshold;

    private long readCount;
    private boolean isFailing;

    QueuePager(long cacheBytes, PageFile file) {
        this.cacheBytes = cacheBytes;
        this.threshold = cacheBytes;
        this.file = file;
    }

    /** Called after recovery, with the reads of the journal on the same volume. */
    public void open(JournalReads reads) {
        file.open(reads);
    }

    /** The size of the page file. */
    public long fileLength() {
        return file.length();
    }

    /** How often a chunk was paged in. */
    public long readCount() {
        return readCount;
    }

    /** The heap size of the cached entries, and of what the pager knows about the others. */
    public long heapBytes() {
        return residentBytes + (long) PAGE_BYTES * file.pageCount();
    }

    /** The number of chunks that have a page. */
    public int pageCount() {
        return file.pageCount();
    }

    /** The sum of {@link QueueEntryChunk#cachedBytes}. */
    public long residentBytes() {
        return residentBytes;
    }

    /** Whether the cache has overflowed, and some of that is still on disk. */
    boolean isOverflowing() {
        return file.pageCount() > 0;
    }

    /** Whether the last write failed, so that the cache is overfull until {@link #trim} succeeds. */
    public boolean isFailing() {
        return isFailing;
    }

    /**
     * The subscriptions of a topic grow in step, and compaction moves a message in all of them at once. Their chunks
     * must therefore fit into the cache together. The arrays double, so the limit is checked when they are full.
     */
    @Override
    public boolean isFull(QueueEntryChunk chunk, int queueCount) {
        return queueCount > 1
                && chunk.liveCount() > 0
                && chunk.size() >= MIN_SHARED_SIZE
                && chunk.size() == chunk.load().capacity()
                && 2L * chunk.arrayBytes() * queueCount > cacheBytes / SHARED_PARTS;
    }

    @Override
    public void onChanged(QueueEntryChunk chunk) {
        int bytes = chunk.liveCount() == 0 ? 0 : NODE_BYTES + chunk.arrayBytes();
        residentBytes += bytes - chunk.cachedBytes();
        chunk.setCachedBytes(bytes);
        if (bytes == 0) {
            resident.remove(chunk);
            return;
        }
        resident.add(chunk);
        if (residentBytes > threshold) {
            trim(chunk);
        }
    }

    /** Pages out chunks until the rest fit into the cache, even if the last attempt failed. */
    public void trim() {
        trim(null);
    }

    private void trim(QueueEntryChunk spared) {
        boolean mayWrite = true;
        long smallBytes = cacheBytes / 2 / Math.max(1, resident.size());
        List<QueueEntryChunk> growing = new ArrayList<>();
        for (Iterator<QueueEntryChunk> oldest = resident.iterator(); residentBytes > cacheBytes && oldest.hasNext(); ) {
            QueueEntryChunk chunk = oldest.next();
            if (chunk == spared) {
                continue;
            } else if (chunk.cachedBytes() < smallBytes && chunk == chunk.lane().last() && chunk.page() == null) {
                oldest.remove();
                growing.add(chunk);
                continue;
            }
            ChunkPage page = chunk.page() == null && mayWrite ? write(chunk) : chunk.page();
            if (page == null) {
                // Unchanged chunks still have their pages, and need no write.
                mayWrite = false;
            } else {
                oldest.remove();
                residentBytes -= chunk.cachedBytes();
                chunk.pageOut(page);
            }
        }
        resident.addAll(growing);
        isFailing &= !mayWrite;
        threshold = mayWrite ? cacheBytes : residentBytes + residentBytes / RETRY_PARTS;
    }

    private ChunkPage write(QueueEntryChunk chunk) {
        packed.packPage(chunk);
        return write(packed);
    }

    /** Stores entries that have a summary. Returns null if the write failed. */
    ChunkPage write(PackedEntries entries) {
        try {
            PageFile.Page address = file.write(entries.bytes(), entries.length());
            return new ChunkPage(address, entries.summary(), entries.isExact(), entries.inFlightCount());
        } catch (IOException e) {
            if (!isFailing) {
                LOGGER.warn(
                        "queues cannot be paged to disk, the heap bounds the backlog until there is space: cause={}",
                        FileErrors.describe(e));
            }
            isFailing = true;
            return null;
        }
    }

    @Override
    public boolean fetch(QueueEntryChunk chunk, int aheadCount) {
        boolean isFetched = file.fetch(chunk.page().address());
        QueueChunkList chunks = chunk.lane().chunks();
        int at = chunks.indexAtOrBefore(chunk.firstNumber());
        for (int distance = 1; distance <= Math.abs(aheadCount); distance++) {
            QueueEntryChunk next = chunks.get(at + distance * Integer.signum(aheadCount));
            if (next != null && next.isPagedOut()) {
                file.readAhead(next.page().address());
            }
        }
        return isFetched;
    }

    @Override
    public ByteBuffer read(ChunkPage page) {
        return file.read(page.address());
    }

    @Override
    public void pageIn(QueueEntryChunk chunk) {
        ChunkPage page = chunk.page();
        packed.copyPage(chunk);
        chunk.pageIn(packed.unpack().load());
        readCount++;
        onChanged(chunk);
        page.runDeferred();
    }

    @Override
    public void free(ChunkPage page) {
        file.free(page.address());
    }
}
