package io.epona.broker.storage.memory;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.SegmentReferences;

/** Maintains the journal's reference counts for the records that queue entries refer to. Event loop only. */
public final class JournalReferenceCounts {

    private SegmentReferences references;
    /** The bounds of the segment that held the previous chunk's messages. */
    private long start;

    private long end;

    /** Called once, after recovery. */
    public void open(SegmentReferences openedJournal) {
        references = openedJournal;
    }

    /** Adds the reference of an entry, if its message is in the journal. */
    public void retain(QueueEntryChunk chunk, int index) {
        retain(chunk.position(index), chunk.share(index));
    }

    /** Like {@link #retain(QueueEntryChunk, int)}, for an entry that is being created. */
    public void retain(long position, int share) {
        if (position >= 0) {
            references.retain(position, share);
        }
    }

    /** Like {@link #retain(long, int)}, for this many entries with this total share. */
    public void retain(long position, int count, long share) {
        if (position >= 0) {
            references.addReferences(position, count, share);
        }
    }

    /** Removes the reference of an entry, if its message is in the journal. */
    public void release(QueueEntryChunk chunk, int index) {
        if (chunk.position(index) >= 0) {
            references.release(chunk.position(index), chunk.share(index));
        }
    }

    /**
     * Adds the references of all entries of a queue. A new leader serves no client until this is done, so it pages
     * nothing in.
     *
     * <p>A paged-out chunk that spans segments counts entirely for the oldest of them, which protects the others,
     * because segments are dropped in order. Compacting that segment pages the chunk in, and each entry then counts for
     * its own.
     */
    public void retainAll(MessageQueue queue) {
        queue.entries().forEachChunk(this::retainChunk);
    }

    private void retainChunk(QueueEntryChunk chunk) {
        if (isInOneSegment(chunk)) {
            addTogether(chunk, 1);
        } else if (chunk.isPagedOut() && chunk.lowestPosition() >= references.oldestPosition()) {
            addTogether(chunk, 1);
            chunk.deferUntilPagedIn(() -> spread(chunk));
        } else {
            retainEach(chunk);
        }
    }

    private void spread(QueueEntryChunk chunk) {
        retainEach(chunk);
        addTogether(chunk, -1);
    }

    private void retainEach(QueueEntryChunk chunk) {
        for (int i = 0; i < chunk.size(); i++) {
            if (!chunk.isGone(i)) {
                retain(chunk, i);
            }
        }
    }

    /** Removes the references of all entries of a chunk if that takes a single call, and returns whether it did. */
    public boolean tryReleaseAll(QueueEntryChunk chunk) {
        boolean isPossible = isInOneSegment(chunk);
        if (isPossible) {
            addTogether(chunk, -1);
        }
        return isPossible;
    }

    private void addTogether(QueueEntryChunk chunk, int sign) {
        references.addReferences(chunk.lowestPosition(), sign * chunk.liveCount(), sign * chunk.retainedBytes());
    }

    private boolean isInOneSegment(QueueEntryChunk chunk) {
        if (chunk.liveCount() == 0 || chunk.lowestPosition() < references.oldestPosition()) {
            return false;
        } else if (chunk.lowestPosition() < start || chunk.lowestPosition() >= end) {
            // The following chunks usually lie in the same segment.
            JournalSegment segment = references.segment(chunk.lowestPosition());
            start = segment.basePosition();
            end = start + segment.length();
        }
        return chunk.highestPosition() < end;
    }
}
