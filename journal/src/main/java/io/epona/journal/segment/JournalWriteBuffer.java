package io.epona.journal.segment;

import io.epona.buffer.NioBuffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A range of the log in memory, within one segment.
 *
 * <p>The owner appends at the end. The writer seals and writes what has been published, which the owner no longer
 * modifies. They share only the bytes and {@link #next}: everything the owner wrote to a buffer, including its end, is
 * visible to a writer that has seen its successor.
 */
public final class JournalWriteBuffer {
    private final ByteBuffer bytes;
    private final NioBuffer view = new NioBuffer();
    private long segmentBase;
    private int segmentLength;
    private long segmentCreatedMs;
    private long basePosition;
    private int used;
    private volatile JournalWriteBuffer next;

    JournalWriteBuffer(int capacity) {
        bytes = ByteBuffer.allocateDirect(capacity).order(ByteOrder.LITTLE_ENDIAN);
        // Wrap a duplicate, since the writer changes the limit of the original buffer.
        view.wrap(bytes.duplicate());
    }

    /** Owner thread: empties the buffer and assigns it to another range of the log. */
    void reset(long newSegmentBase, int newSegmentLength, long newSegmentCreatedMs, long newBasePosition) {
        segmentBase = newSegmentBase;
        segmentLength = newSegmentLength;
        segmentCreatedMs = newSegmentCreatedMs;
        basePosition = newBasePosition;
        used = 0;
        next = null;
    }

    int capacity() {
        return view.capacity();
    }

    public int remaining() {
        return view.capacity() - used;
    }

    /** Owner thread: extends the content by the bytes just written. */
    public void advance(int length) {
        used += length;
    }

    public long segmentBase() {
        return segmentBase;
    }

    public int segmentLength() {
        return segmentLength;
    }

    /** When the owner began the segment; its header must carry the same time, which identifies it to indexes. */
    public long segmentCreatedMs() {
        return segmentCreatedMs;
    }

    public long basePosition() {
        return basePosition;
    }

    public long endPosition() {
        return basePosition + used;
    }

    public int offset(long position) {
        return (int) (position - basePosition);
    }

    /** Owner: the content, to append to and read. */
    public NioBuffer view() {
        return view;
    }

    /** Writer: the content; its position and limit are the writer's. */
    public ByteBuffer bytes() {
        return bytes;
    }

    /** Writer: whether the first record, which must have been published, is oversized. */
    public boolean startsWithOversized() {
        return JournalRecordFormat.isOversized(view, 0);
    }

    public JournalWriteBuffer next() {
        return next;
    }

    /** Owner: ends this buffer. */
    void linkTo(JournalWriteBuffer successor) {
        next = successor;
    }
}
