package io.epona.broker.admin.report;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.journal.timing.DurationHistogram;
import io.epona.protocol.report.LatencyBucketRow;
import java.util.function.Supplier;

/**
 * Reports a latency histogram. Each row counts the durations between the previous bound and its own; the last row
 * counts all longer ones.
 */
final class LatencyHistogramReport implements Report<LatencyBucketRow> {
    private final Supplier<DurationHistogram> histogram;

    LatencyHistogramReport(Supplier<DurationHistogram> histogram) {
        this.histogram = histogram;
    }

    @Override
    public void fill(ReportPageBuilder<LatencyBucketRow> page, String about, long after) {
        DurationHistogram times = histogram.get();
        int at = (int) after;
        while (at < times.size() && !page.isFull()) {
            page.add(new LatencyBucketRow(times.boundNs(at), times.count(at)));
            at++;
        }
        if (at < times.size()) {
            page.continueAfter(at);
        }
    }
}
