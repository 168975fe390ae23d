package io.epona.broker.message.queue;

/** Names the records of the messages that follow an entry in its lane, so that just those are read ahead. */
public final class QueueReadAhead {
    /** The most entries that are visited at a time. */
    private static final int MAX_COUNT = 2048;

    /** The overhead of each message in a batch record. */
    private static final int MESSAGE_OVERHEAD = 8;
    /** Short records are visited as one up to this length, if only their overhead lies between their messages. */
    private static final int MAX_JOINED_LENGTH = 16 * 1024;

    private static final int MAX_JOINED_GAP = 256;

    /** Receives the records in the order of their messages. */
    @FunctionalInterface
    public interface RecordVisitor {
        /**
         * @param length the size of the visited messages in the record, and of the records that are joined to it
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
        long start = position;
        int length = 0;
        long bytes = 0;
        for (int found = 0, visited = 0; found <= count && visited < MAX_COUNT && bytes < maxBytes; visited++) {
            if (chunk.position(index) >= 0 && isWanted(chunk, index, state)) {
                if (chunk.position(index) != position) {
                    position = chunk.position(index);
                    if (mayJoin(start, length, position, chunk.length(index))) {
                        length = (int) (position - start);
                    } else if (visitor.onRecord(start, length)) {
                        start = position;
                        length = 0;
                    } else {
                        return;
                    }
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
        visitor.onRecord(start, length);
    }

    private static boolean mayJoin(long start, int length, long nextPosition, int nextLength) {
        long gap = nextPosition - start - length;
        return gap >= 0 && gap <= MAX_JOINED_GAP && (long) length + nextLength <= MAX_JOINED_LENGTH;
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
