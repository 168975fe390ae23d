package io.epona.journal;

import io.epona.journal.segment.JournalCapacity;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.JournalSegmentCatalog;
import io.epona.journal.segment.JournalTailCache;
import io.epona.journal.segment.JournalWriteBuffer;
import io.epona.journal.segment.SegmentHeader;
import java.time.InstantSource;
import org.agrona.MutableDirectBuffer;

/**
 * Assigns positions to records and lays them out in memory as the segments will hold them. Owner thread only; never
 * blocks.
 *
 * <p>The first group after a flush is preceded by a batch record, whose content the writer fills in. Each segment
 * reserves space for one more at its end, so that the journal can always be closed cleanly. A record larger than a
 * segment gets a segment that fits it. A segment has oversized records only if it starts with one, which gives it
 * another version.
 */
final class JournalRecordAppender {
    /**
     * The space left after an oversized record in its segment. Without it, the next acknowledgement would take a whole
     * new segment.
     */
    private static final int ROOM_AFTER_OVERSIZED = 1024 * 1024;

    private final JournalTailCache hotTail;
    private final JournalSegmentCatalog catalog;
    private final JournalCapacity capacity;
    private final int segmentLength;
    private final InstantSource clock;
    private JournalWriteBuffer buffer;
    private long segmentBase;
    private int currentLength;
    private long segmentLimit;
    private boolean startsWithOversized;
    private long appendPosition;
    private long completePosition;
    private long batchPosition;
    private long timestampMs;
    private int claimedLength;
    private int claimOffset;

    /** Continues a log at its end, which is within its newest segment. */
    JournalRecordAppender(
            JournalConfig config,
            JournalTailCache hotTail,
            JournalSegmentCatalog catalog,
            JournalCapacity capacity,
            long endPosition) {
        this.capacity = capacity;
        this.hotTail = hotTail;
        this.catalog = catalog;
        segmentLength = config.segmentLength();
        clock = config.clock();
        enter(catalog.newestBase(), catalog.newestLength());
        appendPosition = endPosition;
        completePosition = endPosition;
        batchPosition = endPosition;
        buffer = addBuffer(0, endPosition);
    }

    private void enter(long base, int length) {
        segmentBase = base;
        currentLength = length;
        segmentLimit = base + length - JournalRecordFormat.BATCH_LENGTH;
    }

    MutableDirectBuffer claim(int type, int version, int length, long durablePosition) {
        checkRange("type", type, 1, JournalRecordFormat.MAX_TYPE);
        checkRange("version", version, 0, JournalRecordFormat.MAX_VERSION);
        checkRange("length", length, 0, JournalRecordFormat.MAX_BODY_LENGTH);
        if (isClaimed()) {
            throw new IllegalStateException("a record is claimed already: position=" + appendPosition);
        }
        if (completePosition == batchPosition && appendPosition == completePosition) {
            startBatch(durablePosition);
        }
        int recordLength = JournalRecordFormat.recordLength(length);
        reserve(recordLength, length > JournalRecordFormat.MAX_REGULAR_BODY_LENGTH, durablePosition);
        start(type, version, length);
        claimedLength = recordLength;
        return buffer.view();
    }

    private static void checkRange(String name, int value, int minimum, int maximum) {
        if (value < minimum || value > maximum) {
            throw new IllegalArgumentException("argument is out of range: name=" + name + " value=" + value + " range="
                    + minimum + ".." + maximum);
        }
    }

    private void startBatch(long durablePosition) {
        timestampMs = clock.millis();
        reserve(JournalRecordFormat.BATCH_LENGTH, false, durablePosition);
        start(JournalRecordFormat.TYPE_BATCH, 0, JournalRecordFormat.BATCH_LENGTH - JournalRecordFormat.HEADER_LENGTH);
        append(JournalRecordFormat.BATCH_LENGTH);
    }

    private void start(int type, int version, int length) {
        int offset = buffer.offset(appendPosition);
        JournalRecordFormat.start(buffer.view(), offset, type, version, length);
        JournalRecordFormat.putTimestampMs(buffer.view(), offset, timestampMs);
        claimOffset = offset + JournalRecordFormat.HEADER_LENGTH;
    }

    private void append(int length) {
        buffer.advance(length);
        appendPosition += length;
    }

    private void reserve(int length, boolean isOversized, long durablePosition) {
        if (appendPosition + length > segmentLimit || isOversized && !startsWithOversized) {
            roll(isOversized ? length + ROOM_AFTER_OVERSIZED : length);
            startsWithOversized = isOversized;
            buffer = addBuffer(length, durablePosition);
        } else if (buffer.remaining() < length) {
            buffer = addBuffer(length, durablePosition);
        }
    }

    private JournalWriteBuffer addBuffer(int length, long durablePosition) {
        long createdMs = catalog.createdMs(catalog.count() - 1);
        return hotTail.add(segmentBase, currentLength, createdMs, appendPosition, length, durablePosition);
    }

    private void roll(int recordLength) {
        enter(catalog.newestBase() + catalog.newestLength(), segmentLengthFor(recordLength));
        catalog.add(segmentBase, currentLength, segmentBase + SegmentHeader.LENGTH, appendPosition, clock.millis());
        capacity.onSegmentsChanged(catalog);
        appendPosition = segmentBase + SegmentHeader.LENGTH;
    }

    /** The size of a segment that starts with this record: the configured size, unless the record needs more. */
    private int segmentLengthFor(int recordLength) {
        int needed = SegmentHeader.LENGTH + recordLength + JournalRecordFormat.BATCH_LENGTH;
        return Math.max(segmentLength, needed + JournalConfig.SEGMENT_UNIT - 1 & -JournalConfig.SEGMENT_UNIT);
    }

    long commit(boolean endsGroup) {
        if (!isClaimed()) {
            throw new IllegalStateException("no record is claimed: position=" + appendPosition);
        }
        long position = appendPosition;
        append(claimedLength);
        claimedLength = 0;
        if (endsGroup) {
            endGroup();
        }
        return position;
    }

    /** The last record may still change: the writer gets only complete groups, and computes their checksums. */
    void endGroup() {
        if (isClaimed() || !isGroupOpen()) {
            throw new IllegalStateException("no group can be ended: position=" + appendPosition);
        }
        JournalRecordFormat.putEndsGroup(buffer.view(), claimOffset - JournalRecordFormat.HEADER_LENGTH);
        completePosition = appendPosition;
    }

    boolean isClaimed() {
        return claimedLength != 0;
    }

    int claimOffset() {
        return claimOffset;
    }

    long appendPosition() {
        return appendPosition;
    }

    /** Whether records were appended of a group that is not complete. */
    boolean isGroupOpen() {
        // A batch record is not part of the group, but it is only written by the claim that opens one.
        return appendPosition != completePosition;
    }

    /** End of the last complete group. */
    long completePosition() {
        return completePosition;
    }

    /** The next record starts a new segment. */
    void finishSegment() {
        segmentLimit = appendPosition;
    }

    /** The next group starts a batch. */
    void endBatch() {
        batchPosition = completePosition;
        hotTail.endBatch();
    }
}
