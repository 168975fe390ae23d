package io.epona.broker.admin.report;

import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.journal.Journal;
import io.epona.journal.timing.DurationHistogram;
import java.util.List;

/**
 * Reports the fsync latency histogram. Each row counts the fsyncs between the previous bound and its own; the last row
 * counts all slower ones.
 */
final class FsyncLatencyReport implements Report {
    private static final List<String> COLUMNS = List.of("upToNs", "count");

    private final Journal journal;

    FsyncLatencyReport(Journal journal) {
        this.journal = journal;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public void fill(ReportPageBuilder page, String about, long after) {
        DurationHistogram times = journal.syncTimes();
        int at = (int) after;
        while (at < times.size() && !page.isFull()) {
            page.add(times.boundNs(at), times.count(at));
            at++;
        }
        if (at < times.size()) {
            page.continueAfter(at);
        }
    }
}
