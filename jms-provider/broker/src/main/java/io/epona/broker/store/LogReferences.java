package io.epona.broker.store;

import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.MessageQueue;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.References;

/** Tells the journal which parts of it the entries of queues refer to. Confined to the broker's loop. */
public final class LogReferences {
    private References journal;
    /** The segment in which runs of messages were found last. */
    private long start;

    private long end;

    /** Tells this journal from now on; called once, after recovery. */
    public void open(References openedJournal) {
        journal = openedJournal;
    }

    /** An entry refers to the journal, if its message is there. */
    public void retain(EntryChunk chunk, int index) {
        retain(chunk.position(index), chunk.share(index));
    }

    /** As {@link #retain(EntryChunk, int)}, for an entry in the making. */
    public void retain(long position, int share) {
        if (position >= 0) {
            journal.retain(position, share);
        }
    }

    /** An entry does not refer to the journal any more. */
    public void release(EntryChunk chunk, int index) {
        if (chunk.position(index) >= 0) {
            journal.release(chunk.position(index), chunk.share(index));
        }
    }

    /**
     * All entries of a queue refer to the journal. Whoever takes over from another node serves nobody before that is told, so
     * runs of messages are told as a whole, as far as they lie in one segment.
     */
    public void retainAll(MessageQueue queue) {
        queue.forEachChunk(this::retainRun);
    }

    private void retainRun(EntryChunk chunk) {
        long kept = chunk.keptLength();
        if (chunk.liveCount() == 0) {
            return;
        }
        boolean isTogether = chunk.lowestPosition() >= start && chunk.highestPosition() < end;
        if (!isTogether && chunk.lowestPosition() >= journal.oldestPosition()) {
            // Mostly the next runs lie there, too.
            JournalSegment segment = journal.segment(chunk.lowestPosition());
            start = segment.basePosition();
            end = start + segment.length();
            isTogether = chunk.highestPosition() < end;
        }
        if (isTogether) {
            journal.addReferences(chunk.lowestPosition(), chunk.liveCount(), kept);
            return;
        }
        for (int i = 0; i < chunk.size(); i++) {
            if (!chunk.isGone(i)) {
                retain(chunk, i);
            }
        }
    }
}
