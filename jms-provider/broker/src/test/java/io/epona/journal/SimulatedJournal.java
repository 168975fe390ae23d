package io.epona.journal;

import io.epona.buffer.NioBuffer;
import io.epona.journal.segment.JournalRecordFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.EpochClock;

/**
 * A journal whose disk is a map. It has no threads: the disk syncs when the simulation says so, and a crash leaves all
 * that was synced and as much of the rest as chance decides.
 */
public final class SimulatedJournal implements Journal {
    private static final int SEGMENT_LENGTH = 32 * 1024;
    private static final int MAX_RECORD_LENGTH = 1024 * 1024;
    private static final long FIRST_POSITION = 64;

    private final Random random;
    private final EpochClock clock;
    private final NioBuffer claimed = NioBuffer.growable(1024);

    /** All records on the disk and in memory; those of dropped segments stay until the drop is done. */
    private final TreeMap<Long, Stored> records = new TreeMap<>();

    /** The reference count of each segment, by its first position. */
    private final TreeMap<Long, Long> segments = new TreeMap<>();

    private long liveLength;
    private int claimedLength = -1;
    private boolean isNearlyFull;
    private long appendPosition = FIRST_POSITION;
    private long completePosition = appendPosition;
    private long flushedPosition = appendPosition;
    private long durablePosition = appendPosition;

    /** Records before this position may be deleted once the log is durable up to {@link #dropAfter}. */
    private long dropPosition;

    private long dropAfter;
    private Checkpoint checkpoint;
    private Checkpoint nextCheckpoint;

    /** An empty disk. */
    public SimulatedJournal(Random random, EpochClock clock) {
        this.random = random;
        this.clock = clock;
        segments.put(appendPosition, 0L);
    }

    private record Stored(NioBuffer buffer, int length) {
        boolean endsGroup() {
            return JournalRecordFormat.endsGroup(buffer, 0);
        }
    }

    /** What is on the disk after a crash: some groups that were not yet synced may have arrived, in order. */
    public SimulatedJournal afterCrash() {
        List<Long> ends = new ArrayList<>(List.of(durablePosition));
        records.tailMap(durablePosition).forEach((position, record) -> {
            if (record.endsGroup()) {
                ends.add(position + record.length());
            }
        });
        return after(ends.get(random.nextInt(ends.size())));
    }

    private SimulatedJournal after(long end) {
        SimulatedJournal next = new SimulatedJournal(random, clock);
        next.records.putAll(records.headMap(end));
        next.segments.clear();
        segments.headMap(end, true).keySet().forEach(start -> next.segments.put(start, 0L));
        if (!next.records.isEmpty() && next.records.firstKey() < next.segments.firstKey()) {
            // The segments that were dropped had not been deleted.
            next.segments.put(next.records.firstKey(), 0L);
        }
        next.appendPosition = end;
        next.completePosition = end;
        next.flushedPosition = end;
        next.durablePosition = end;
        next.checkpoint = checkpoint;
        return next;
    }

    /** Replays the stored records, as opening a journal does. */
    public Journal recover(JournalRecoveryHandler handler) {
        long start = 0;
        // A corrupt checkpoint is skipped.
        if (checkpoint != null && random.nextInt(5) > 0 && handler.onCheckpoint(checkpoint.reader())) {
            start = checkpoint.position;
        }
        JournalRecordView view = new JournalRecordView();
        records.tailMap(start).forEach((position, record) -> {
            view.point(record.buffer(), 0, position);
            handler.onRecord(view);
        });
        return this;
    }

    /** Completes the pending sync. */
    public boolean sync() {
        boolean isFurther = durablePosition < flushedPosition;
        durablePosition = flushedPosition;
        if (nextCheckpoint != null && nextCheckpoint.isCommitted && nextCheckpoint.durableAfter <= durablePosition) {
            checkpoint = nextCheckpoint;
            checkpoint.isDone = true;
            nextCheckpoint = null;
        }
        if (dropAfter <= durablePosition) {
            records.headMap(dropPosition).clear();
        }
        return isFurther;
    }

    @Override
    public MutableDirectBuffer claim(int type, int version, int length) {
        if (claimedLength >= 0 || type < 1 || length < 0 || length > MAX_RECORD_LENGTH) {
            throw new IllegalArgumentException("type=" + type + " length=" + length + " claimed=" + claimedLength);
        }
        claimedLength = JournalRecordFormat.recordLength(length);
        claimed.checkLimit(claimedLength);
        JournalRecordFormat.start(claimed, 0, type, version, length);
        JournalRecordFormat.putTimestampMs(claimed, 0, clock.time());
        return claimed;
    }

    @Override
    public int claimOffset() {
        return JournalRecordFormat.HEADER_LENGTH;
    }

    @Override
    public long commit(boolean endsGroup) {
        byte[] bytes = new byte[claimedLength];
        claimed.getBytes(0, bytes);
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        if (appendPosition - segments.lastKey() >= SEGMENT_LENGTH) {
            segments.put(appendPosition, 0L);
        }
        long position = appendPosition;
        records.put(position, new Stored(buffer, claimedLength));
        appendPosition += claimedLength;
        claimedLength = -1;
        if (endsGroup) {
            endGroup();
        }
        return position;
    }

    @Override
    public void endGroup() {
        if (claimedLength >= 0 || completePosition == appendPosition) {
            throw new IllegalStateException("no group can be ended: position=" + appendPosition);
        }
        JournalRecordFormat.putEndsGroup(records.lastEntry().getValue().buffer(), 0);
        completePosition = appendPosition;
    }

    @Override
    public void flush(DurabilityLevel level) {
        flushedPosition = completePosition;
    }

    @Override
    public boolean flushInline(DurabilityLevel level) {
        flush(level);
        return random.nextBoolean() && sync();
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

    @Override
    public boolean isSaturated() {
        return false;
    }

    @Override
    public void read(long position, JournalRecordView view) {
        Stored record = position < oldestPosition() ? null : records.get(position);
        if (record == null) {
            throw new IllegalArgumentException("no record: position=" + position + " oldest=" + oldestPosition());
        }
        view.point(record.buffer(), 0, position);
    }

    @Override
    public void addReferences(long position, int count, long length) {
        Map.Entry<Long, Long> segment = segments.floorEntry(position);
        if (segment == null || segment.getValue() + count < 0) {
            throw new IllegalArgumentException("position=" + position + " count=" + count + " segment=" + segment);
        }
        segments.put(segment.getKey(), segment.getValue() + count);
        liveLength += length;
    }

    @Override
    public long referenceCount(long position) {
        return segments.floorEntry(position).getValue();
    }

    @Override
    public long liveLength() {
        return liveLength;
    }

    @Override
    public long logLength() {
        return appendPosition - oldestPosition();
    }

    @Override
    public int segmentLength() {
        return SEGMENT_LENGTH;
    }

    @Override
    public long oldestPosition() {
        return segments.firstKey();
    }

    @Override
    public long oldestEndPosition() {
        Long next = segments.higherKey(oldestPosition());
        return next == null ? oldestPosition() : next;
    }

    @Override
    public JournalSegment segment(long position) {
        long start = segments.floorKey(position);
        Long next = segments.higherKey(start);
        long end = next == null ? start + SEGMENT_LENGTH : next;
        Map.Entry<Long, Stored> first = records.ceilingEntry(start);
        long createdMs = first == null
                ? clock.time()
                : JournalRecordFormat.timestampMs(first.getValue().buffer(), 0);
        return new JournalSegment("", start, (int) (end - start), createdMs);
    }

    @Override
    public boolean isOldestRetained() {
        return segments.firstEntry().getValue() > 0;
    }

    @Override
    public void dropBefore(long position) {
        while (oldestEndPosition() != oldestPosition() && oldestEndPosition() <= position) {
            if (isOldestRetained()) {
                throw new IllegalStateException("segment is needed: " + segments.firstEntry());
            }
            segments.pollFirstEntry();
        }
        dropPosition = oldestPosition();
        dropAfter = appendPosition;
    }

    @Override
    public JournalCursor cursor(long start, long limit) {
        Iterator<Map.Entry<Long, Stored>> left =
                List.copyOf(records.subMap(start, limit).entrySet()).iterator();
        return new JournalCursor() {
            private long position = start;

            @Override
            public boolean next(JournalRecordView view) {
                if (!left.hasNext()) {
                    position = limit;
                    return false;
                }
                Map.Entry<Long, Stored> entry = left.next();
                view.point(entry.getValue().buffer(), 0, entry.getKey());
                position = entry.getKey() + entry.getValue().length();
                return true;
            }

            @Override
            public long position() {
                return position;
            }
        };
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public boolean hasRoomFor(long length) {
        return length <= SEGMENT_LENGTH || !isNearlyFull;
    }

    /** Sets whether the disk has room for only about one more segment. */
    public void setNearlyFull(boolean isNowNearlyFull) {
        isNearlyFull = isNowNearlyFull;
    }

    @Override
    public String describeSpace() {
        return "directory=none";
    }

    @Override
    public CheckpointWriter beginCheckpoint() {
        if (nextCheckpoint != null || appendPosition != completePosition) {
            throw new IllegalStateException("checkpoint cannot begin: complete=" + completePosition);
        }
        nextCheckpoint = new Checkpoint(appendPosition);
        return nextCheckpoint;
    }

    @Override
    public int maxRecordLength() {
        return MAX_RECORD_LENGTH;
    }

    @Override
    public void close() {
        flush(DurabilityLevel.FSYNC);
        sync();
    }

    private final class Checkpoint implements CheckpointWriter {
        private final List<byte[]> blocks = new ArrayList<>();
        private final long position;
        private long length;
        private long durableAfter;
        private boolean isCommitted;
        private boolean isDone;

        Checkpoint(long position) {
            this.position = position;
        }

        @Override
        public boolean isSaturated() {
            return false;
        }

        @Override
        public void write(DirectBuffer buffer, int offset, int blockLength) {
            byte[] block = new byte[blockLength];
            buffer.getBytes(offset, block);
            blocks.add(block);
            length += blockLength;
        }

        @Override
        public void commit() {
            isCommitted = true;
            durableAfter = appendPosition;
        }

        @Override
        public void abandon() {
            isDone = true;
            nextCheckpoint = null;
        }

        @Override
        public boolean isDone() {
            return isDone;
        }

        @Override
        public Throwable failure() {
            return null;
        }

        @Override
        public long length() {
            return length;
        }

        CheckpointReader reader() {
            Iterator<byte[]> left = blocks.iterator();
            return new CheckpointReader() {
                @Override
                public boolean next(CheckpointBlock block) {
                    if (!left.hasNext()) {
                        return false;
                    }
                    byte[] bytes = left.next();
                    NioBuffer buffer = new NioBuffer();
                    buffer.wrap(Arrays.copyOf(bytes, bytes.length));
                    block.point(buffer, 0, bytes.length);
                    return true;
                }

                @Override
                public long position() {
                    return position;
                }

                @Override
                public long length() {
                    return length;
                }
            };
        }
    }
}
