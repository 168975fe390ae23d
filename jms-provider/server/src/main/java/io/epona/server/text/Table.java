package io.epona.server.text;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Rows of text in columns, for people: the first column to the left, numbers to the right. */
public final class Table {
    private static final String GAP = "  ";

    private static final int BATCH_ROWS = 1_000;

    private final List<String[]> rows = new ArrayList<>();
    private final int[] widths;

    public Table(String... headings) {
        widths = new int[headings.length];
        add((Object[]) headings);
    }

    /** As many values as there are headings. */
    public void add(Object... values) {
        String[] row = new String[values.length];
        for (int i = 0; i < values.length; i++) {
            // What is in a name must not reach the terminal as a command to it.
            row[i] = values[i].toString().replaceAll("\\p{Cntrl}", "?");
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

    /** The heading first. */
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
