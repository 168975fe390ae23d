package io.epona.server.text;

import io.epona.logging.InertText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** A text table with aligned columns: the first is left-aligned, and the others are right-aligned. */
public final class CliTextTable {
    private static final String GAP = "  ";

    private static final int BATCH_ROWS = 1_000;

    private final List<String[]> rows = new ArrayList<>();
    private final int[] widths;

    public CliTextTable(String... headings) {
        widths = new int[headings.length];
        add((Object[]) headings);
    }

    /** Adds a row, which must have one value per heading. */
    public void add(Object... values) {
        String[] row = new String[values.length];
        for (int i = 0; i < values.length; i++) {
            // Escaped here, and not only when the line is printed, so that the columns stay aligned.
            row[i] = InertText.escape(values[i].toString().replaceAll("\\p{Cntrl}", "?"));
            widths[i] = Math.max(widths[i], row[i].length());
        }
        rows.add(row);
    }

    /** Adds a row and prints each full batch, so that memory is bounded. A later batch may have wider columns. */
    public void stream(Object[] values, PrintWriter out) {
        add(values);
        if (rows.size() > BATCH_ROWS) {
            print(out);
        }
    }

    /** Prints and removes the remaining rows. */
    public void print(PrintWriter out) {
        lines().forEach(out::println);
        rows.clear();
    }

    /** Returns the lines, starting with the header. */
    public List<String> lines() {
        return rows.stream().map(this::line).toList();
    }

    private String line(String[] row) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < row.length; i++) {
            String padding = " ".repeat(widths[i] - row[i].length());
            line.append(i == 0 ? row[i] + padding : GAP + padding + row[i]);
        }
        return line.toString().stripTrailing();
    }
}
