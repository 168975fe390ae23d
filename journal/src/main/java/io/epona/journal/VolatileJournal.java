package io.epona.journal;

import io.epona.buffer.NioBuffer;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.SegmentHeader;
import org.agrona.MutableDirectBuffer;

/**
 * A journal that stores nothing, for an in-memory broker. Positions advance as usual, and all complete groups count as
 * durable when {@link #flush} returns, which calls the listener on the owner's thread.
 */
public final class VolatileJournal implements Journal {
    private final DurabilityListener listener;
    private final NioBuffer buffer = NioBuffer.growable(4096);
    private long appendPosition = SegmentHeader.LENGTH;
    private long completePosition = appendPosition;
    private volatile long durablePosition = appendPosition;
    private long liveLength;
    private int claimedLength;
    private boolean isClosed;

    /** The listener is notified by every flush that has new records. */
    public VolatileJournal(DurabilityListener listener) {
        this.listener = listener;
    }

    @Override
    public MutableDirectBuffer claim(int type, int version, int length) {
        if (isClosed) {
            throw new IllegalStateException("journal is closed");
        }
        if (claimedLength != 0) {
            throw new IllegalStateException("a record is claimed already: position=" + appendPosition);
        }
        if (type < 1
                || type > JournalRecordFormat.MAX_TYPE
                || version < 0
                || version > JournalRecordFormat.MAX_VERSION
                || length < 0
                || length > maxRecordLength()) {
            throw new IllegalArgumentException(
                    "argument is out of range: type=" + type + " version=" + version + " length=" + length);
        }
        buffer.checkLimit(length);
        claimedLength = JournalRecordFormat.recordLength(length);
        return buffer;
    }

    @Override
    public int claimOffset() {
        return 0;
    }

    @Override
    public long commit(boolean endsGroup) {
        if (claimedLength == 0) {
            throw new IllegalStateException("no record is claimed: position=" + appendPosition);
        }
        long position = appendPosition;
        appendPosition += claimedLength;
        claimedLength = 0;
        if (endsGroup) {
            endGroup();
        }
        return position;
    }

    @Override
    public void endGroup() {
        if (claimedLength != 0 || completePosition == appendPosition) {
            throw new IllegalStateException("no group can be ended: position=" + appendPosition);
        }
        completePosition = appendPosition;
    }

    /** Ignores the level: there is no disk. */
    @Override
    public void flush(DurabilityLevel level) {
        if (durablePosition != completePosition) {
            durablePosition = completePosition;
            listener.onDurable(completePosition);
        }
    }

    @Override
    public boolean flushInline(DurabilityLevel level) {
        flush(level);
        return true;
    }

    @Override
    public long appendPosition() {
        return appendPosition;
    }

    @Override
    public long durablePosition() {
        return durablePosition;
    }

    @Override
    public long syncedPosition() {
        return durablePosition;
    }

    /** Always false: there is no disk to wait for. */
    @Override
    public boolean isSaturated() {
        return false;
    }

    /** @throws IllegalStateException always: nothing is kept */
    @Override
    public void read(long position, JournalRecordView view) {
        throw new IllegalStateException("journal keeps nothing: position=" + position);
    }

    @Override
    public void addReferences(long position, int count, long length) {
        liveLength += length;
    }

    /** Always 0: there are no segments. */
    @Override
    public long referenceCount(long position) {
        return 0;
    }

    @Override
    public long liveLength() {
        return liveLength;
    }

    /** Always 0: nothing is kept. */
    @Override
    public long logLength() {
        return 0;
    }

    /** A nominal size: there are no segments. */
    @Override
    public int segmentLength() {
        return JournalRecordFormat.MAX_REGULAR_BODY_LENGTH;
    }

    /** The append position: there is nothing to drop. */
    @Override
    public long oldestPosition() {
        return appendPosition;
    }

    @Override
    public long oldestEndPosition() {
        return appendPosition;
    }

    /** @throws IllegalArgumentException always: there are no segments */
    @Override
    public JournalSegment segment(long position) {
        throw new IllegalArgumentException("journal keeps nothing: position=" + position);
    }

    @Override
    public boolean isOldestRetained() {
        return false;
    }

    /** Does nothing: nothing is kept. */
    @Override
    public void dropBefore(long position) {
        // Every record was dropped when it was appended.
    }

    /** Returns an empty cursor. */
    @Override
    public JournalCursor cursor(long position, long limit) {
        return new JournalCursor() {
            @Override
            public boolean next(JournalRecordView view) {
                return false;
            }

            @Override
            public long position() {
                return limit;
            }
        };
    }

    /** Never: there is no disk. */
    @Override
    public boolean isFull() {
        return false;
    }

    /** Always: there is no disk. */
    @Override
    public boolean hasRoomFor(long length) {
        return true;
    }

    @Override
    public String describeSpace() {
        return "directory=none usableSpace=" + Long.MAX_VALUE + " required=0";
    }

    /** Returns a writer that discards the checkpoint. */
    @Override
    public CheckpointWriter beginCheckpoint() {
        return new DiscardingCheckpointWriter();
    }

    @Override
    public int maxRecordLength() {
        return JournalRecordFormat.MAX_BODY_LENGTH;
    }

    @Override
    public void close() {
        if (!isClosed) {
            flush(DurabilityLevel.FSYNC);
            isClosed = true;
        }
    }
}
