package io.epona.server.connection;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Prints a broker report, either as JSON with all columns that the broker has, or as a table of selected ones.
 *
 * @param <R> the record of a row
 */
public final class ReportPrinter<R extends Row> {
    private static final String NONE = "-";
    private static final String NATIVE_PROTOCOL = "epona";

    private final ReportType<R> type;
    private final List<String> headings = new ArrayList<>();
    private final List<Function<R, ?>> columns = new ArrayList<>();
    private Function<R, String> protocol = _ -> NATIVE_PROTOCOL;

    /** Creates a printer whose table has no columns yet. */
    public ReportPrinter(ReportType<R> type) {
        this.type = type;
    }

    /** Adds a column to the table, and returns this printer. */
    public ReportPrinter<R> column(String heading, Function<R, ?> value) {
        headings.add(heading);
        columns.add(value);
        return this;
    }

    /** Adds a column of timestamps, in which 0 stands for none. */
    public ReportPrinter<R> time(String heading, Function<R, Long> timeMs) {
        return column(heading, timeMs.andThen(ms -> ms == 0 ? "" : Instant.ofEpochMilli(ms)));
    }

    /** Adds the column PROTOCOL, which appears last, and only if a client uses a gateway. */
    ReportPrinter<R> protocol(Function<R, String> value) {
        protocol = value;
        return this;
    }

    /**
     * Prints all rows.
     *
     * @param argument the report's argument, or empty for all rows
     */
    public void print(EponaAdmin admin, String argument, AdminCommandOptions options) throws JMSException {
        try (PrintWriter out = options.output()) {
            if (options.isJson()) {
                admin.forEachRow(type.name(), argument, row -> out.println(JsonWriter.of(row)));
                return;
            }
            boolean hasShards = admin.shards().addresses().size() > 1;
            List<String> shown = new ArrayList<>(headings);
            if (hasShards) {
                shown.add("SHARD");
            }
            shown.add("PROTOCOL");
            ReportTable table = new ReportTable(shown, out);
            admin.forEachRow(type.name(), argument, received -> {
                R row = type.read(received);
                List<Object> cells = new ArrayList<>();
                columns.forEach(column -> cells.add(column.apply(row)));
                if (hasShards) {
                    cells.add(received.getOrDefault(ReportType.SHARD_COLUMN, NONE));
                }
                String used = protocol.apply(row);
                cells.add(used);
                cells.replaceAll(cell -> cell.equals("") ? NONE : cell);
                table.add(cells, !used.equals(NATIVE_PROTOCOL));
            });
            table.finish();
        }
    }
}
