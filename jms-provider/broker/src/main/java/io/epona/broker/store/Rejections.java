package io.epona.broker.store;

import io.epona.protocol.ErrorCode;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The latest rejected sequences of a producer, as ranges: one that retries while the broker is full must not make it fuller.
 * Event loop only.
 */
final class Rejections {
    /** A client learns of a rejection when it comes; a resume repeats those that may have been lost on the way. */
    static final int LIMIT = 32_768;

    /** By the first sequence of each; they do not overlap. */
    private final NavigableMap<Long, Range> ranges = new TreeMap<>();

    private int count;

    private record Range(long last, ErrorCode code) {}

    /** Does nothing for a sequence that is known, as when compaction has repeated its record. */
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

    /** A copy of those from a sequence on, in order. */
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
