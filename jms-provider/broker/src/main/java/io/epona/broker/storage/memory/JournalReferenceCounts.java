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

    /** Removes the reference of an entry, if its message is in the journal. */
    public void release(QueueEntryChunk chunk, int index) {
        if (chunk.position(index) >= 0) {
            references.release(chunk.position(index), chunk.share(index));
        }
    }

    /**
     * Adds the references of all entries of a queue. A new leader serves no client until this is done, so a chunk that
     * lies in one segment is counted in a single call.
     */
    public void retainAll(MessageQueue queue) {
        queue.forEachChunk(this::retainChunk);
    }

    private void retainChunk(QueueEntryChunk chunk) {
        long kept = chunk.retainedBytes();
        if (chunk.liveCount() == 0) {
            return;
        }
        boolean isTogether = chunk.lowestPosition() >= start && chunk.highestPosition() < end;
        if (!isTogether && chunk.lowestPosition() >= references.oldestPosition()) {
            // The following chunks usually lie in the same segment.
            JournalSegment segment = references.segment(chunk.lowestPosition());
            start = segment.basePosition();
            end = start + segment.length();
            isTogether = chunk.highestPosition() < end;
        }
        if (isTogether) {
            references.addReferences(chunk.lowestPosition(), chunk.liveCount(), kept);
            return;
        }
        for (int i = 0; i < chunk.size(); i++) {
            if (!chunk.isGone(i)) {
                retain(chunk, i);
            }
        }
    }
}
