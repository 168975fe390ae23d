package io.epona.protocol;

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
}
