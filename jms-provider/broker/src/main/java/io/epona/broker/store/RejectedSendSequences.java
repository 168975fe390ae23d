package io.epona.broker.store;

import io.epona.protocol.ErrorCode;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The latest rejected sequences of a producer, stored as ranges so that a producer that retries while the broker is
 * full does not use more memory. Event loop only.
 */
final class RejectedSendSequences {
    /**
     * A client normally receives a rejection at once; a resume repeats only those that may have been lost in transit.
     */
    static final int LIMIT = 32_768;

    /** Keyed by first sequence; the ranges do not overlap. */
    private final NavigableMap<Long, Range> ranges = new TreeMap<>();

    private int count;

    private record Range(long last, ErrorCode code) {}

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
        if (++count > LIMIT) {
            Map.Entry<Long, Range> oldest = ranges.pollFirstEntry();
            if (oldest.getKey() < oldest.getValue().last()) {
                ranges.put(oldest.getKey() + 1, oldest.getValue());
            }
            count--;
        }
    }

    /** Null if the sequence was not rejected. */
    ErrorCode get(long sequence) {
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
