package io.epona.broker.recovery.compaction;

import java.util.ArrayDeque;

/**
 * Measures how much of the log consists of state records, such as destinations and schedules, that compaction has
 * rewritten.
 *
 * <p>The parts of the state only estimate their size. If they fell short by half, the log would always seem too large,
 * and compaction would rewrite them endlessly. A record is rewritten only when its previous copy is dropped, so after
 * one pass this measurement is their real size. It includes state deleted since, until that copy's segment is dropped.
 * Event loop only.
 */
final class CompactedStateSizeTracker {
    private final ArrayDeque<Range> ranges = new ArrayDeque<>();
    private long length;

    private record Range(long start, long end) {}

    /** Adds a range of rewritten state, which lies after all earlier ranges. */
    void add(long start, long end) {
        if (end > start) {
            ranges.add(new Range(start, end));
            length += end - start;
        }
    }

    /** Called when the log has been truncated to start at a position. */
    void forgetBefore(long position) {
        while (!ranges.isEmpty() && ranges.element().start() < position) {
            Range first = ranges.remove();
            length -= Math.min(first.end(), position) - first.start();
            if (first.end() > position) {
                ranges.addFirst(new Range(position, first.end()));
            }
        }
    }

    long length() {
        return length;
    }
}
