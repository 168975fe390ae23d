package io.epona.server.connection;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Prints a broker report, either as JSON or as a table of selected columns.
 *
 * @param argument the report's argument, or empty for all rows
 * @param names the report column for each heading
 */
public record ReportPrinter(String report, String argument, String[] headings, String... names) {
    private static final String TIME = "Ms";

    /** Prints all rows. */
    public void print(EponaAdmin admin, AdminCommandOptions options) throws JMSException {
        try (PrintWriter out = options.output()) {
            if (options.isJson()) {
                admin.forEachRow(report, argument, row -> out.println(JsonWriter.of(row)));
                return;
            }
            ReportTable table =
                    new ReportTable(admin.shards().addresses().size() > 1 ? with("SHARD", "shard") : this, out);
            admin.forEachRow(report, argument, table::add);
            table.finish();
        }
    }

    /** Returns a printer with one more column. */
    ReportPrinter with(String heading, String name) {
        return new ReportPrinter(report, argument, append(headings, heading), append(names, name));
    }

    private static String[] append(String[] values, String last) {
        return Stream.concat(Stream.of(values), Stream.of(last)).toArray(String[]::new);
    }

    Object[] values(Map<String, Object> row) {
        Object[] values = new Object[names.length];
        for (int i = 0; i < names.length; i++) {
            Object value = row.get(names[i]);
            boolean isNone = value == null || value.equals("") || names[i].endsWith(TIME) && value.equals(0L);
            if (isNone) {
                values[i] = "-";
            } else {
                values[i] = names[i].endsWith(TIME) ? Instant.ofEpochMilli((Long) value) : value;
            }
        }
        return values;
    }
}
