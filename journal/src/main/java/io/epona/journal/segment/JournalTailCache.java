package io.epona.journal.segment;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * The in-memory buffers at the tail of the log, oldest to newest: those not yet durable, and as many older ones as the
 * budget allows, for fast reads. Owner thread only; allocates only while it grows.
 */
public final class JournalTailCache {
    /** A longer buffer that cannot be a spare is released at once, since the next record may need its memory. */
    private static final int MAX_RETIRED_LENGTH = 1024 * 1024;

    private final int bufferLength;
    private final int budget;
    private final SpareWriteBuffers spares;

    /**
     * Buffers evicted during this batch. They are not reused yet: the owner may be copying a record from one to the end
     * of the log.
     */
    private final ArrayDeque<JournalWriteBuffer> retired = new ArrayDeque<>();

    private final TransientRecordBuffers transients = new TransientRecordBuffers();

    private JournalWriteBuffer[] ring = new JournalWriteBuffer[16];
    private int oldest;
    private int count;
    private long retainedLength;

    public JournalTailCache(int bufferLength, int budget, int spareLength) {
        this.bufferLength = bufferLength;
        this.budget = budget;
        this.spares = new SpareWriteBuffers(bufferLength, spareLength);
    }

    /** Adds an empty buffer for at least {@code minimumLength} bytes from a position, and ends the newest before. */
    public JournalWriteBuffer add(
            long segmentBase,
            int segmentLength,
            long createdMs,
            long position,
            int minimumLength,
            long durablePosition) {
        int length = Math.max(bufferLength, minimumLength);
        evict(length, durablePosition);
        JournalWriteBuffer buffer = spares.take(length);
        buffer.reset(segmentBase, segmentLength, createdMs, position);
        if (count > 0) {
            newest().linkTo(buffer);
        }
        if (count == ring.length) {
            enlarge();
        }
        ring[oldest + count & ring.length - 1] = buffer;
        count++;
        retainedLength += buffer.capacity();
        return buffer;
    }

    /** The evicted buffers of very long records; cursors add theirs. */
    public TransientRecordBuffers transients() {
        return transients;
    }

    public JournalWriteBuffer newest() {
        return ring[oldest + count - 1 & ring.length - 1];
    }

    /** The position from which all records are in memory. */
    public long start() {
        return ring[oldest].basePosition();
    }

    /** The buffer that holds a position, or null if it is no longer, or not, in memory. */
    public JournalWriteBuffer find(long position) {
        for (int i = count - 1; i >= 0; i--) {
            JournalWriteBuffer buffer = ring[oldest + i & ring.length - 1];
            if (position >= buffer.basePosition()) {
                return position < buffer.endPosition() ? buffer : null;
            }
        }
        return retired.isEmpty() ? null : findRetired(position);
    }

    /** A reader may append between its fetch and its read. */
    private JournalWriteBuffer findRetired(long position) {
        for (JournalWriteBuffer buffer : retired) {
            if (position >= buffer.basePosition() && position < buffer.endPosition()) {
                return buffer;
            }
        }
        return null;
    }

    private void evict(int lengthToAdd, long durablePosition) {
        while (count > 1 && retainedLength + lengthToAdd > budget) {
            JournalWriteBuffer buffer = ring[oldest];
            // The durable position must be strictly greater: only then has the writer moved on to a later buffer.
            if (durablePosition <= buffer.endPosition()) {
                return;
            }
            ring[oldest] = null;
            oldest = oldest + 1 & ring.length - 1;
            count--;
            retainedLength -= buffer.capacity();
            if (spares.accepts(buffer.capacity()) || buffer.capacity() <= MAX_RETIRED_LENGTH) {
                retired.add(buffer);
            } else if (buffer.capacity() > TransientRecordBuffers.MAX_KEPT_LENGTH) {
                transients.add(buffer.view());
            }
        }
    }

    /** Ends a batch, after which earlier reads are invalid and evicted buffers can be reused. */
    public void endBatch() {
        for (JournalWriteBuffer buffer = retired.poll(); buffer != null; buffer = retired.poll()) {
            spares.add(buffer);
        }
    }

    private void enlarge() {
        JournalWriteBuffer[] larger = Arrays.copyOf(ring, ring.length * 2);
        for (int i = 0; i < count; i++) {
            larger[i] = ring[oldest + i & ring.length - 1];
        }
        Arrays.fill(larger, count, larger.length, null);
        ring = larger;
        oldest = 0;
    }
}
