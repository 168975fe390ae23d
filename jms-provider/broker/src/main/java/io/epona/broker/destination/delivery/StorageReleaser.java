package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.journal.JournalReads;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Releases the storage of removed messages, in the journal or in memory. For a large deleted queue it does so a few
 * chunks at a time, and until then the journal counts messages as live that no queue has. Event loop only.
 */
public final class StorageReleaser {
    private static final int CHUNKS_PER_STEP = 32;

    private final JournalReferenceCounts references;
    private final InMemoryMessageStore memory;
    private final JournalReads reads;
    private final BrokerEventLoop loop;
    private final Queue<QueueEntryChunk> chunks = new ArrayDeque<>();
    private boolean isStepScheduled;

    public StorageReleaser(
            JournalReferenceCounts references, InMemoryMessageStore memory, JournalReads reads, BrokerEventLoop loop) {
        this.references = references;
        this.memory = memory;
        this.reads = reads;
        this.loop = loop;
    }

    /** Empties a deleted queue. A small one that is not paged out is released at once. */
    void releaseAll(MessageQueue queue) {
        int[] left = {CHUNKS_PER_STEP};
        queue.retire(chunk -> {
            if (left[0]-- > 0 && !chunk.isPagedOut()) {
                releaseEach(chunk);
            } else {
                chunks.add(chunk);
            }
        });
        if (!isStepScheduled && !chunks.isEmpty()) {
            isStepScheduled = true;
            loop.schedule(0, this::step);
        }
    }

    /** Whether some storage has yet to be released. */
    public boolean isPending() {
        return !chunks.isEmpty();
    }

    private void step() {
        for (int left = CHUNKS_PER_STEP; left > 0 && !chunks.isEmpty(); left--) {
            QueueEntryChunk chunk = chunks.element();
            if (references.tryReleaseAll(chunk)) {
                chunk.retire();
            } else if (chunk.fetch(CHUNKS_PER_STEP)) {
                releaseEach(chunk);
            } else {
                reads.park(this::step);
                return;
            }
            chunks.remove();
        }
        isStepScheduled = !chunks.isEmpty();
        if (isStepScheduled) {
            loop.schedule(0, this::step);
        }
        loop.requestCycle();
    }

    /** Releases everything now, which may wait for the disk. */
    public void finish() {
        while (!chunks.isEmpty()) {
            releaseEach(chunks.remove());
        }
    }

    private void releaseEach(QueueEntryChunk chunk) {
        chunk.forEachLive(index -> release(chunk, index));
        chunk.retire();
    }

    void release(QueueEntryChunk chunk, int index) {
        references.release(chunk, index);
        if (chunk.position(index) < 0) {
            memory.release(~chunk.position(index));
        }
    }
}
