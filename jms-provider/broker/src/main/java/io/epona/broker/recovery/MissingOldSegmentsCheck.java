package io.epona.broker.recovery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalSegment;

/** Rejects a log whose oldest segments are missing, as in a copy that was taken while compaction ran. */
final class MissingOldSegmentsCheck {
    private final JournalSegment oldest;
    private long missingCount;

    MissingOldSegmentsCheck(JournalSegment oldest) {
        this.oldest = oldest;
    }

    /**
     * Checks a log that was read in full.
     *
     * @param start see {@link ExpectedJournalStart#position}
     * @param nameless the queues without a creation record
     */
    void requireStart(long start, Iterable<MessageQueue> nameless) throws JournalCorruptException {
        if (oldest.basePosition() > start) {
            throw missing("expectedStart=" + start);
        } else if (start == ExpectedJournalStart.UNKNOWN && oldest.basePosition() > 0) {
            for (MessageQueue queue : nameless) {
                if (queue.messageCount() > 0) {
                    throw missing("unknownQueue=" + queue.number());
                }
            }
        }
    }

    /** Checks a log that was recovered from a checkpoint, which holds everything except the messages themselves. */
    void requireMessages(Iterable<MessageQueue> queues) throws JournalCorruptException {
        queues.forEach(queue -> queue.entries().forEachChunk(this::countMissing));
        if (missingCount > 0) {
            throw missing("missingMessages=" + missingCount);
        }
    }

    /** Likewise for the bodies that are stored apart from their messages. */
    void requireBodies(ExternalBodyStore bodies) throws JournalCorruptException {
        long position = bodies.findLowestPosition();
        if (position < oldest.basePosition()) {
            throw missing("missingBodyPosition=" + position);
        }
    }

    private void countMissing(QueueEntryChunk chunk) {
        for (int i = 0; i < chunk.size() && chunk.lowestPosition() < oldest.basePosition(); i++) {
            if (!chunk.isGone(i) && chunk.position(i) < oldest.basePosition()) {
                missingCount++;
            }
        }
    }

    private JournalCorruptException missing(String evidence) {
        return new JournalCorruptException(
                "segments before the oldest file are missing: " + evidence
                        + " remedy=\"restore them, or accept the loss with epona journal repair\"",
                oldest.file(),
                0,
                oldest.basePosition());
    }
}
