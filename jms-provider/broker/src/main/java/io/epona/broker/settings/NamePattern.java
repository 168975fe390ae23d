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
        return Wildcards.matches(words, Wildcards.words(name));
    }

    /**
     * Whether this pattern matches every name that another one matches. Conservative: it may return false in hard
     * cases, such as {@code *.#} and {@code #.*}, but never wrongly returns true.
     */
    public boolean covers(String pattern) {
        return Wildcards.covers(words, Wildcards.words(pattern));
    }

    /** Whether some name could match both this pattern and another one. */
    public boolean overlaps(String pattern) {
        return Wildcards.overlaps(words, Wildcards.words(pattern));
    }

    @Override
    public String toString() {
        return text;
    }
}
