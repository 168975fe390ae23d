package io.epona.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Writes the parts of the manual that follow from the code, if the system property {@code epona.docs.write} is set. A
 * test calls it first, and then compares the page with the code in any case.
 */
public final class GeneratedManual {
    /** The message for a comparison that fails. */
    public static final String HINT = "the manual is out of date; run this test with -Depona.docs.write";

    private GeneratedManual() {}

    private static boolean isWriting() {
        return System.getProperty("epona.docs.write") != null;
    }

    /** Replaces a whole page. */
    public static void updatePage(Path page, String text) throws IOException {
        if (isWriting()) {
            Files.writeString(page, text);
        }
    }

    /**
     * Replaces the rows of a page's tables, which their first cells identify. A row stays in its table and place, a new
     * one follows its predecessor in {@code rows}, and an obsolete one is deleted.
     *
     * @param isGenerated selects the lines of the page that are such rows
     */
    public static void updateRows(Path page, Predicate<String> isGenerated, List<String> rows) throws IOException {
        if (isWriting()) {
            updatePage(page, String.join("\n", merge(Files.readAllLines(page), isGenerated, rows)) + "\n");
        }
    }

    static List<String> merge(List<String> page, Predicate<String> isGenerated, List<String> rows) {
        List<String> lines = new ArrayList<>(page);
        int next = indexOf(lines, isGenerated).orElseThrow();
        for (String row : rows) {
            String firstCell = row.substring(0, row.indexOf('|', 1));
            OptionalInt known = indexOf(lines, isGenerated.and(line -> line.startsWith(firstCell)));
            if (known.isPresent()) {
                next = known.getAsInt();
                lines.remove(next);
            }
            lines.add(next++, row);
        }
        lines.removeIf(isGenerated.and(line -> !rows.contains(line)));
        return lines;
    }

    private static OptionalInt indexOf(List<String> lines, Predicate<String> isWanted) {
        return IntStream.range(0, lines.size())
                .filter(i -> isWanted.test(lines.get(i)))
                .findFirst();
    }
}
