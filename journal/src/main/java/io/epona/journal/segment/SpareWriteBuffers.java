package io.epona.journal.segment;

import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * The write buffers that wait for reuse, including those of long records. New direct memory is zeroed, takes a page
 * fault for each page, and is freed only by a garbage collection. Owner thread only.
 */
final class SpareWriteBuffers {
    /** A long record's buffer is rounded up by at most one part in this many, so that it also fits similar ones. */
    private static final int ROUNDING_PARTS = 8;

    /** The most recently used one is first. */
    private final ArrayDeque<JournalWriteBuffer> buffers = new ArrayDeque<>();

    private final int regularLength;
    private final int limit;
    private final int maxLength;
    private long totalLength;

    /** @param limit for all buffers together; at least two regular ones are kept */
    SpareWriteBuffers(int regularLength, int limit) {
        this.regularLength = regularLength;
        this.limit = Math.max(2 * regularLength, limit);
        this.maxLength = Math.max(regularLength, Math.min(limit / 2, TransientRecordBuffers.MAX_KEPT_LENGTH));
    }

    /** Whether a buffer of this capacity is kept. */
    boolean accepts(int capacity) {
        return capacity <= maxLength;
    }

    /** Returns a buffer of at least this length, and less than twice as long. Its content is undefined. */
    JournalWriteBuffer take(int length) {
        for (Iterator<JournalWriteBuffer> each = buffers.iterator(); each.hasNext(); ) {
            JournalWriteBuffer buffer = each.next();
            if (buffer.capacity() >= length && buffer.capacity() / 2 < length) {
                each.remove();
                totalLength -= buffer.capacity();
                return buffer;
            }
        }
        int step = Integer.highestOneBit(length) / ROUNDING_PARTS;
        boolean isRounded = length > regularLength && accepts(length);
        return new JournalWriteBuffer(isRounded ? Math.min(maxLength, Math.ceilDiv(length, step) * step) : length);
    }

    /** Keeps a buffer that nobody reads any more, in place of those that have been unused for longest. */
    void add(JournalWriteBuffer buffer) {
        if (accepts(buffer.capacity())) {
            buffers.push(buffer);
            totalLength += buffer.capacity();
            while (totalLength > limit) {
                totalLength -= buffers.removeLast().capacity();
            }
        }
    }
}
