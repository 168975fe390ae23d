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
     * Parses {@code IDIOM} or {@code IDIOM?OPTIONS}.
     *
     * @throws IllegalArgumentException if there is no such idiom
     */
    public static IdiomRow parse(String text) {
        String[] parts = text.split("\\?", 2);
        int index = idiomIds().indexOf(parts[0]);
        if (index < 0) {
            throw new IllegalArgumentException(
                    "no such idiom: idiom=" + parts[0] + " known=" + String.join(",", idiomIds()));
        }
        return new IdiomRow(Idiom.values()[index], parts.length > 1 ? parts[1] : "");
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
