package io.epona.broker.message.queue;

/** Names the records of the messages that follow an entry in its lane, so that just those are read ahead. */
public final class QueueReadAhead {
    /** The most entries that are visited at a time. */
    private static final int MAX_COUNT = 2048;

    /** The overhead of each message in a batch record. */
    private static final int MESSAGE_OVERHEAD = 8;

    /** Receives the records in the order of their messages. */
    @FunctionalInterface
    public interface RecordVisitor {
        /**
         * @param length the size of the visited messages in the record
         * @return false to stop
         */
        boolean onRecord(long position, int length);
    }

    private QueueReadAhead() {}

    /**
     * Visits the record of an entry, and those of the following entries in the same state: a reader of ready messages
     * has no use for delayed ones. Pages nothing in.
     */
    public static void visit(QueueEntryChunk first, int firstIndex, int count, int maxBytes, RecordVisitor visitor) {
        QueueEntryState state = first.state(firstIndex);
        QueueEntryChunk chunk = first;
        int index = firstIndex;
        long position = first.position(index);
        int length = 0;
        long bytes = 0;
        for (int found = 0, visited = 0; found <= count && visited < MAX_COUNT && bytes < maxBytes; visited++) {
            if (chunk.position(index) >= 0 && isWanted(chunk, index, state)) {
                if (chunk.position(index) != position) {
                    if (!visitor.onRecord(position, length)) {
                        return;
                    }
                    position = chunk.position(index);
                    length = 0;
                }
                length += chunk.length(index) + MESSAGE_OVERHEAD;
                bytes += chunk.length(index);
                found++;
            }
            if (++index == chunk.size()) {
                chunk = chunk.lane() == null ? null : chunk.lane().chunks().chunkBeyond(chunk.lastNumber());
                index = 0;
                if (chunk == null || chunk.isPagedOut()) {
                    break;
                }
            }
        }
        visitor.onRecord(position, length);
    }

    /** Whether a consumer has found all its messages in a turn that has ended for another consumer's read. */
    public static boolean needsNoRead(QueueConsumer consumer, QueueDispatchTurn turn) {
        SelectorCursorSet cursors = consumer.queue().dispatcher().cursors();
        return consumer.isSelective() && consumer.cursor().isExhausted(turn) && cursors != null && !cursors.isBehind();
    }

    /** A message that waits for its turn to be expired or dead-lettered is delayed, but soon read. */
    private static boolean isWanted(QueueEntryChunk chunk, int index, QueueEntryState state) {
        long dueMs = chunk.dueMs(index);
        return chunk.state(index) == state
                || dueMs != 0 && (dueMs == chunk.expirationMs(index) || QueueEntryDeadlines.isDeadLetterDue(dueMs));
    }
}
