package io.epona.broker.storage.archive;

/**
 * A journal record with all of one destination's history in a range of message numbers. A run whose range is empty
 * marks the end of a gap that corruption has left.
 *
 * @param after the number that precedes the range
 * @param last the highest number of the range
 * @param position the position of the record
 * @param length the approximate size of the record
 */
public record HistoryRun(int destination, long after, long last, long position, int length) {
    /** Whether the next run can be merged into this one without hiding a gap. */
    public boolean isContinuedBy(HistoryRun next) {
        return after < last && next.after == last;
    }
}
