package io.epona.broker.admin.report;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.journal.Journal;
import io.epona.journal.timing.DurationHistogram;
import io.epona.protocol.report.LatencyBucketRow;

/**
 * Reports the fsync latency histogram. Each row counts the fsyncs between the previous bound and its own; the last row
 * counts all slower ones.
 */
final class FsyncLatencyReport implements Report<LatencyBucketRow> {
    private final Journal journal;

    FsyncLatencyReport(Journal journal) {
        this.journal = journal;
    }

    @Override
    public void fill(ReportPageBuilder<LatencyBucketRow> page, String about, long after) {
        DurationHistogram times = journal.syncTimes();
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
