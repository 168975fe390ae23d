package io.epona.tools.inspect;

import io.epona.journal.JournalSegment;
import io.epona.shaded.org.agrona.collections.Long2LongCounterMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts references to the segments of a log that is opened read-only. */
final class ReadOnlySegmentReferenceCounts implements JournalSegment.SegmentReferences {
    private final TreeMap<Long, JournalSegment> segments = new TreeMap<>();
    private final Long2LongCounterMap counts = new Long2LongCounterMap(0);
    private final long endPosition;
    private long liveLength;

    ReadOnlySegmentReferenceCounts(List<JournalSegment> found, long endPosition) {
        found.forEach(segment -> segments.put(segment.basePosition(), segment));
        this.endPosition = endPosition;
    }

    @Override
    public long oldestPosition() {
        return segments.firstKey();
    }

    @Override
    public long appendPosition() {
        return endPosition;
    }

    @Override
    public JournalSegment segment(long position) {
        Map.Entry<Long, JournalSegment> entry = segments.floorEntry(position);
        if (entry == null || position >= entry.getKey() + entry.getValue().length()) {
            throw new IllegalArgumentException("position lies in no segment: position=" + position);
        }
        return entry.getValue();
    }

    @Override
    public void addReferences(long position, int count, long length) {
        counts.addAndGet(segment(position).basePosition(), count);
        liveLength += length;
    }

    @Override
    public long referenceCount(long position) {
        return counts.get(segment(position).basePosition());
    }

    @Override
    public long liveLength() {
        return liveLength;
    }
}
