package io.epona.protocol;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;

/** Suggests the known name that is closest to a misspelt one. */
public final class SpellingSuggestion {
    private SpellingSuggestion() {}

    /** The candidate with the smallest edit distance; there must be at least one. */
    public static String closest(String given, Stream<String> known) {
        return known.min(Comparator.comparingInt(name -> distance(name, given))).orElseThrow();
    }

    /** Case-insensitive edit distance. */
    private static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        Arrays.setAll(row, i -> i);
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int above = row[j];
                boolean isSame = Character.toLowerCase(a.charAt(i - 1)) == Character.toLowerCase(b.charAt(j - 1));
                row[j] = Math.min(Math.min(row[j] + 1, row[j - 1] + 1), diagonal + (isSame ? 0 : 1));
                diagonal = above;
            }
        }
        return row[b.length()];
    }
}
