package io.epona.broker.settings;

import io.epona.protocol.Wildcards;

/**
 * A wildcard pattern for destination names, which are dot-separated words: {@code *} matches one word, {@code #} zero
 * or more, and any other word itself. {@code orders.#} matches {@code orders} and everything below it.
 */
public final class NamePattern {
    private final String text;
    private final String[] words;

    private NamePattern(String text) {
        this.text = text;
        this.words = Wildcards.words(text);
    }

    /** Parses a pattern; every string is valid. */
    public static NamePattern of(String text) {
        return new NamePattern(text);
    }

    /** Whether a name contains a wildcard. */
    public static boolean isPattern(String name) {
        return Wildcards.isPattern(name);
    }

    /** The pattern as it was written. */
    public String text() {
        return text;
    }

    /** Whether the pattern matches a name. */
    public boolean matches(String name) {
        return matches(Wildcards.words(name), false);
    }

    /**
     * Whether this pattern matches every name that another one matches. Conservative: it may return false in hard
     * cases, such as {@code *.#} and {@code #.*}, but never wrongly returns true.
     */
    public boolean covers(String pattern) {
        return matches(Wildcards.words(pattern), true);
    }

    /** Whether some name could match both this pattern and another one. */
    public boolean overlaps(String pattern) {
        String[] other = Wildcards.words(pattern);
        // Element j: whether this pattern from word i on and the other from word j on match a common name.
        boolean[] isCommon = new boolean[other.length + 1];
        for (int i = words.length; i >= 0; i--) {
            boolean[] isCommonBehind = isCommon;
            isCommon = new boolean[other.length + 1];
            boolean isAnyHere = i < words.length && words[i].equals(Wildcards.ANY_WORDS);
            for (int j = other.length; j >= 0; j--) {
                boolean isAnyThere = j < other.length && other[j].equals(Wildcards.ANY_WORDS);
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
        return word.equals(other) || word.equals(Wildcards.ONE_WORD) || other.equals(Wildcards.ONE_WORD);
    }

    private boolean matches(String[] other, boolean isPattern) {
        // Backtracking state: where the last # started, so that it can absorb one more word if the rest does not match.
        int anyAt = -1;
        int anyEnd = 0;
        int at = 0;
        int nameAt = 0;
        while (nameAt < other.length) {
            if (at < words.length && words[at].equals(Wildcards.ANY_WORDS)) {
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
        while (at < words.length && words[at].equals(Wildcards.ANY_WORDS)) {
            at++;
        }
        return at == words.length;
    }

    private static boolean isWord(String word, String other, boolean isPattern) {
        boolean isMore = isPattern && other.equals(Wildcards.ANY_WORDS);
        return word.equals(Wildcards.ONE_WORD) ? !isMore : word.equals(other);
    }

    @Override
    public String toString() {
        return text;
    }
}
