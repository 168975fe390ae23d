package io.epona.perf.idiom;

import java.util.List;
import java.util.stream.Stream;

/**
 * A row of the comparison.
 *
 * @param options further URL options for the first provider's client; empty if there are none
 */
public record IdiomRow(Idiom idiom, String options) {
    /**
     * Parses {@code NAME} or {@code NAME?OPTIONS}, where the name is that of an idiom or of a group.
     *
     * @throws IllegalArgumentException if there is no such idiom
     */
    public static List<IdiomRow> parse(String text) {
        String[] parts = text.split("\\?", 2);
        List<IdiomRow> rows = Stream.of(Idiom.values())
                .filter(idiom -> idiom.id().equals(parts[0]) || idiom.group().equals(parts[0]))
                .map(idiom -> new IdiomRow(idiom, parts.length > 1 ? parts[1] : ""))
                .toList();
        if (rows.isEmpty()) {
            throw new IllegalArgumentException("no such idiom: idiom=" + parts[0] + " known=applications,features,"
                    + String.join(",", idiomIds()));
        }
        return rows;
    }

    /** The ids of all idioms. */
    public static List<String> idiomIds() {
        return Stream.of(Idiom.values()).map(Idiom::id).toList();
    }

    /** The text that {@link #parse} reads. */
    public String id() {
        return options.isEmpty() ? idiom.id() : idiom.id() + "?" + options;
    }
}
