package io.epona.protocol;

import java.util.Optional;

/** The wildcards in destination names, which are dot-separated words. */
public final class Wildcards {
    /** Matches one word. */
    public static final String ONE_WORD = "*";

    /** Matches zero or more words. */
    public static final String ANY_WORDS = "#";

    private Wildcards() {}

    /** Whether a name contains a wildcard. */
    public static boolean isPattern(String name) {
        if (name.indexOf('*') < 0 && name.indexOf('#') < 0) {
            return false;
        }
        for (String word : words(name)) {
            if (word.equals(ONE_WORD) || word.equals(ANY_WORDS)) {
                return true;
            }
        }
        return false;
    }

    /** The words of a name; the empty name has one, which is empty. */
    public static String[] words(String name) {
        return name.split("\\.", -1);
    }

    /**
     * Describes a probable mistake in a configured pattern: ActiveMQ's {@code >}, or a glob such as {@code orders*}.
     * Both are valid in names, and so match only themselves.
     */
    public static Optional<String> findMistake(String pattern) {
        for (String word : words(pattern)) {
            if (word.equals(">")) {
                return Optional.of("> is not a wildcard and matches only itself, use #: pattern=" + pattern);
            } else if (word.length() > 1
                    && (word.contains(ONE_WORD) || word.endsWith(ANY_WORDS) || word.endsWith(">"))) {
                return Optional.of("a wildcard must be a whole word between dots, as in orders.#, or it matches only"
                        + " itself: pattern=" + pattern);
            }
        }
        return Optional.empty();
    }

    /** Whether the words of a pattern match those of a name. */
    public static boolean matches(String[] pattern, String[] name) {
        return matches(pattern, name, false);
    }

    /**
     * Whether a pattern matches every name that another one matches. Conservative: it may return false in hard cases,
     * such as {@code *.#} and {@code #.*}, but never wrongly returns true.
     */
    public static boolean covers(String[] pattern, String[] other) {
        return matches(pattern, other, true);
    }

    /** Whether some name could match both patterns. */
    public static boolean overlaps(String[] words, String[] other) {

        // Element j: whether this pattern from word i on and the other from word j on match a common name.
        boolean[] isCommon = new boolean[other.length + 1];
        for (int i = words.length; i >= 0; i--) {
            boolean[] isCommonBehind = isCommon;
            isCommon = new boolean[other.length + 1];
            boolean isAnyHere = i < words.length && words[i].equals(ANY_WORDS);
            for (int j = other.length; j >= 0; j--) {
                boolean isAnyThere = j < other.length && other[j].equals(ANY_WORDS);
                if (isAnyHere || isAnyThere) {
                    isCommon[j] = i < words.length && isCommonBehind[j] || j < other.length && isCommon[j + 1];
                } else if (i < words.length && j < other.length) {
                    isCommon[j] = isCommonBehind[j + 1] && hasCommonWord(words[i], other[j]);
                } else {
                    isCommon[j] = i == words.length && j == other.length;
                }
            }
        }
        return isCommon[0];
    }

    private static boolean hasCommonWord(String word, String other) {
        return word.equals(other) || word.equals(ONE_WORD) || other.equals(ONE_WORD);
    }

    private static boolean matches(String[] words, String[] other, boolean isPattern) {
        // Backtracking state: where the last # started, so that it can absorb one more word if the rest does not match.
        int anyAt = -1;
        int anyEnd = 0;
        int at = 0;
        int nameAt = 0;
        while (nameAt < other.length) {
            if (at < words.length && words[at].equals(ANY_WORDS)) {
                anyAt = at++;
                anyEnd = nameAt;
            } else if (at < words.length && isWord(words[at], other[nameAt], isPattern)) {
                at++;
                nameAt++;
            } else if (anyAt >= 0) {
                at = anyAt + 1;
                nameAt = ++anyEnd;
            } else {
                return false;
            }
        }
        while (at < words.length && words[at].equals(ANY_WORDS)) {
            at++;
        }
        return at == words.length;
    }

    private static boolean isWord(String word, String other, boolean isPattern) {
        boolean isMore = isPattern && other.equals(ANY_WORDS);
        return word.equals(ONE_WORD) ? !isMore : word.equals(other);
    }
}
