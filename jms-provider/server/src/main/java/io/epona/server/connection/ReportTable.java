package io.epona.server.connection;

import io.epona.server.text.CliTextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Prints the rows of a report as they arrive, with the column PROTOCOL only if a client uses a gateway. If the first such
 * row comes after others were printed, it starts a new table.
 */
final class ReportTable {
    private static final int LOOKAHEAD_ROWS = 1_000;

    private final PrintWriter out;
    private final List<Map<String, Object>> pending = new ArrayList<>();
    private ReportPrinter columns;
    private boolean showsProtocol;
    /** Null until the columns are chosen. */
    private CliTextTable table;

    ReportTable(ReportPrinter columns, PrintWriter out) {
        this.columns = columns;
        this.out = out;
    }

    void add(Map<String, Object> row) {
        // An older broker reports no protocol.
        if (!showsProtocol && !row.getOrDefault("protocol", "epona").equals("epona")) {
            showsProtocol = true;
            columns = columns.with("PROTOCOL", "protocol");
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
            table = new CliTextTable(columns.headings());
        }
        pending.forEach(row -> table.stream(columns.values(row), out));
        pending.clear();
    }
}
