package io.epona.broker.storage.producer;

import io.epona.protocol.ErrorCode;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The latest rejected sequences of a producer, stored as ranges so that a producer that retries while the broker is
 * full does not use more memory. Event loop only.
 */
final class RejectedSendSequences {
    private final int limit;
    /** Keyed by first sequence; the ranges do not overlap. */
    private final NavigableMap<Long, Range> ranges = new TreeMap<>();

    private int count;

    private record Range(long last, ErrorCode code) {}

    /** @param limit how many rejections are kept; beyond it the oldest are evicted */
    RejectedSendSequences(int limit) {
        this.limit = limit;
    }

    /** Ignores a known sequence, for example when compaction has rewritten its record. */
    void add(long sequence, ErrorCode code) {
        if (get(sequence) != null) {
            return;
        }
        Map.Entry<Long, Range> before = ranges.floorEntry(sequence);
        boolean isNext = before != null
                && before.getValue().last() == sequence - 1
                && before.getValue().code() == code;
        ranges.put(isNext ? before.getKey() : sequence, new Range(sequence, code));
        if (++count > limit) {
            Map.Entry<Long, Range> oldest = ranges.pollFirstEntry();
            if (oldest.getKey() < oldest.getValue().last()) {
                ranges.put(oldest.getKey() + 1, oldest.getValue());
            }
            count--;
        }
    }

    /**
     * The highest sequence whose rejection may have been evicted; 0 if none. It follows from the table being full, so
     * it needs no journal record.
     */
    long unknownTo() {
        return count < limit ? 0 : ranges.firstKey() - 1;
    }

    /** Null if the sequence was not rejected, {@link ErrorCode#OUTCOME_UNKNOWN} if it may have been. */
    ErrorCode get(long sequence) {
        if (count == limit && sequence < ranges.firstKey()) {
            return ErrorCode.OUTCOME_UNKNOWN;
        }
        Map.Entry<Long, Range> range = ranges.floorEntry(sequence);
        return range == null || range.getValue().last() < sequence
                ? null
                : range.getValue().code();
    }

    /** Returns a copy of the rejections from a sequence on, in order. */
    Map<Long, ErrorCode> from(long first) {
        Map<Long, ErrorCode> all = new TreeMap<>();
        Long floor = ranges.floorKey(first);
        ranges.tailMap(floor == null ? first : floor).forEach((start, range) -> {
            for (long sequence = range.last();
                    sequence >= Math.max(start, first) && sequence != Long.MIN_VALUE;
                    sequence--) {
                all.put(sequence, range.code());
            }
        });
        return all;
    }

    Map<Long, ErrorCode> all() {
        return from(Long.MIN_VALUE);
    }

    int rangeCount() {
        return ranges.size();
    }
}
