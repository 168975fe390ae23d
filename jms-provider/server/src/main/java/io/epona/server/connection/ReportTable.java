package io.epona.server.connection;

import io.epona.server.text.CliTextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints the rows of a report as they arrive, with the last column only if a row needs it. If the first such row
 * comes after others were printed, it starts a new table.
 */
final class ReportTable {
    private static final int LOOKAHEAD_ROWS = 1_000;

    private final PrintWriter out;
    private final List<List<Object>> pending = new ArrayList<>();
    private final List<String> headings;
    private int width;
    /** Null until the columns are chosen. */
    private CliTextTable table;

    ReportTable(List<String> headings, PrintWriter out) {
        this.headings = headings;
        this.width = headings.size() - 1;
        this.out = out;
    }

    void add(List<Object> row, boolean needsLastColumn) {
        if (needsLastColumn && width < headings.size()) {
            width = headings.size();
            if (table != null) {
                table.print(out);
                table = null;
            }
        }
        pending.add(row);
        if (table != null || pending.size() == LOOKAHEAD_ROWS) {
            flush();
        }
    }

    /** Prints the remaining rows. */
    void finish() {
        flush();
        table.print(out);
    }

    private void flush() {
        if (table == null) {
            table = new CliTextTable(headings.subList(0, width).toArray(String[]::new));
        }
        pending.forEach(row -> table.stream(row.subList(0, width).toArray(), out));
        pending.clear();
    }
}
