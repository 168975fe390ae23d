package io.epona.broker.admin;

import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.journal.Journal;
import io.epona.journal.timing.Durations;
import java.util.List;

/**
 * Reports the fsync latency histogram. Each row counts the fsyncs between the previous bound and its own; the last row
 * counts all slower ones.
 */
final class SyncReport implements Report {
    private static final List<String> COLUMNS = List.of("upToNs", "count");

    private final Journal journal;

    SyncReport(Journal journal) {
        this.journal = journal;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public void fill(Sheet sheet, String about, long after) {
        Durations times = journal.syncTimes();
        int at = (int) after;
        while (at < times.size() && !sheet.isFull()) {
            sheet.add(times.boundNs(at), times.count(at));
            at++;
        }
        if (at < times.size()) {
            sheet.goOnBehind(at);
        }
    }
}
