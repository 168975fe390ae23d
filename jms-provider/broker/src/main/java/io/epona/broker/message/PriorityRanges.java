package io.epona.broker.message;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An immutable set of a queue's messages, as ranges of message numbers within each priority. */
public final class PriorityRanges {
    /** No message has a higher number. */
    public static final long MAX_NUMBER = (1L << MessageNumbers.BITS) - 1;

    private static final int PRIORITIES = 10;

    public static final PriorityRanges NONE = new PriorityRanges(List.of());
    public static final PriorityRanges ALL = upTo(MAX_NUMBER);

    /** Disjoint, and ascending by priority and number. */
    private final List<Range> ranges;

    /** Both ends are inclusive. */
    public record Range(int priority, long first, long last) {
        private boolean endsBefore(int otherPriority, long number) {
            return priority == otherPriority ? last < number : priority < otherPriority;
        }
    }

    private PriorityRanges(List<Range> ranges) {
        this.ranges = List.copyOf(ranges);
    }

    /** The ranges may overlap, and be in any order. */
    public static PriorityRanges of(List<Range> ranges) {
        List<Range> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparingInt(Range::priority).thenComparingLong(Range::first));
        return merge(sorted, 1);
    }

    /** The messages of all priorities up to a number. */
    public static PriorityRanges upTo(long number) {
        return new PriorityRanges(IntStream.range(0, PRIORITIES)
                .mapToObj(priority -> new Range(priority, 0, number))
                .toList());
    }

    private static PriorityRanges merge(List<Range> sorted, long maxDistance) {
        List<Range> merged = new ArrayList<>();
        for (Range next : sorted) {
            Range previous = merged.isEmpty() ? null : merged.getLast();
            if (previous == null || previous.endsBefore(next.priority, next.first - maxDistance)) {
                merged.add(next);
            } else if (next.last > previous.last) {
                merged.set(merged.size() - 1, new Range(next.priority, previous.first, next.last));
            }
        }
        return new PriorityRanges(merged);
    }

    public List<Range> ranges() {
        return ranges;
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public boolean contains(int priority, long number) {
        int at = countBefore(priority, number);
        return at < ranges.size() && ranges.get(at).priority == priority && ranges.get(at).first <= number;
    }

    /** How many ranges end before a message. */
    private int countBefore(int priority, long number) {
        int low = 0;
        int high = ranges.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ranges.get(middle).endsBefore(priority, number)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The number up to which the set has all messages of a priority, or 0. */
    public long prefixEnd(int priority) {
        return contains(priority, 0) ? ranges.get(countBefore(priority, 0)).last : 0;
    }

    /** The highest number of a priority, or 0. */
    public long highest(int priority) {
        int at = countBefore(priority + 1, 0) - 1;
        return at >= 0 && ranges.get(at).priority == priority ? ranges.get(at).last : 0;
    }

    /** The highest number of any priority, or 0. */
    public long highest() {
        return ranges.stream().mapToLong(Range::last).max().orElse(0);
    }

    public PriorityRanges union(PriorityRanges other) {
        return of(Stream.concat(ranges.stream(), other.ranges.stream()).toList());
    }

    public PriorityRanges intersection(PriorityRanges other) {
        List<Range> common = new ArrayList<>();
        for (Range range : other.ranges) {
            for (Range own : ranges.subList(countBefore(range.priority, range.first), ranges.size())) {
                if (range.endsBefore(own.priority, own.first)) {
                    break;
                }
                common.add(new Range(own.priority, Math.max(own.first, range.first), Math.min(own.last, range.last)));
            }
        }
        return new PriorityRanges(common);
    }

    /** Returns a superset with at most this many ranges, by closing the smallest gaps. */
    public PriorityRanges coarsen(int maxCount) {
        assert maxCount >= PRIORITIES;
        PriorityRanges coarse = this;
        for (long distance = 2; coarse.ranges.size() > maxCount; distance *= 2) {
            coarse = merge(coarse.ranges, distance);
        }
        return coarse;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PriorityRanges set && ranges.equals(set.ranges);
    }

    @Override
    public int hashCode() {
        return ranges.hashCode();
    }
}
