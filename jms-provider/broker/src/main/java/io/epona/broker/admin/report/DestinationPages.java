package io.epona.broker.admin.report;

import io.epona.broker.runtime.report.ReportPageBuilder;
import java.util.function.IntConsumer;
import java.util.function.LongToIntFunction;

/** Pages through destinations in the order of their numbers, which is that of their creation. */
final class DestinationPages {
    /** The most numbers that are visited for one page, since a visit need not add a row. */
    private static final int SCAN_LIMIT = 2_000;

    private DestinationPages() {}

    /**
     * Fills one page.
     *
     * @param numberAfter returns the next number that exists, or 0
     * @param addRows adds the rows of a number, if it has any
     */
    static void fill(ReportPageBuilder<?> page, LongToIntFunction numberAfter, long after, IntConsumer addRows) {
        long last = after;
        int count = 0;
        for (int next = numberAfter.applyAsInt(last); next != 0; next = numberAfter.applyAsInt(last)) {
            if (count++ == SCAN_LIMIT || page.isFull()) {
                page.continueAfter(last);
                return;
            }
            addRows.accept(next);
            last = next;
        }
    }
}
