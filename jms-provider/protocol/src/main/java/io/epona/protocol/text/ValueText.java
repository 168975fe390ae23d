package io.epona.protocol.text;

import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The blanks, quotes and comments of Epona's files and environment variables. No shell sees a file, {@code docker run
 * --env-file} or a manifest, so their values arrive with all of these. {@link QuantityUnit} reads the unit of a value.
 */
public final class ValueText {
    /** Includes what cannot be seen in an editor: no-break and zero-width spaces, and the byte order mark. */
    private static final String BLANK = "[\\s\\p{Z}\\u200B\\uFEFF]";
    /** The blanks that no user name can contain. */
    private static final String SEPARATOR = "[\\s\\u00A0]";
    /** Straight quotes, or the typographic ones of a word processor. */
    private static final String IN_QUOTES = "(?:\"(.*?)\"|'(.*?)'|\\u201C(.*?)\\u201D|\\u2018(.*?)\\u2019)";
    /** Neither {@code broker #1} nor the pattern in {@code #.maxDeliveries} has a comment. */
    private static final String COMMENT_START = "#(?=[\\s#\\p{L}]|$)";

    private static final Pattern OUTER_BLANKS = Pattern.compile("^" + BLANK + "+|" + BLANK + "+\\z");
    private static final Pattern QUOTED = Pattern.compile(IN_QUOTES + BLANK + "*(?:#[^\\n]*)?", Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile(IN_QUOTES + "|(?!" + BLANK + ")(\\S+)", Pattern.DOTALL);
    private static final Pattern SEPARATORS = Pattern.compile(SEPARATOR + "+");
    /** The group matches a quoted value in a list, which has no comment. */
    private static final Pattern COMMENT = Pattern.compile(
            "(=\\h*(?:\"[^\"\\n]*\"|'[^'\\n]*'))|(?:^#(?=\\s|$)|(?<=" + BLANK + ")" + COMMENT_START + ")[^\\n]*");
    /** A byte order mark precedes a comment where two files were concatenated. */
    private static final Pattern LINE_COMMENT =
            Pattern.compile("^[\\p{javaWhitespace}\\u00A0]*#|^\\uFEFF# |" + SEPARATOR + "+" + COMMENT_START);

    private ValueText() {}

    /** Removes the blanks and quotes around a value, and a trailing comment. What is in quotes is kept as it is. */
    public static String value(String text) {
        Matcher quoted = QUOTED.matcher(strip(text));
        if (!quoted.matches()) {
            return strip(COMMENT.matcher(strip(text)).replaceAll("$1"));
        }
        return matchedGroup(quoted);
    }

    /** Removes the blanks around a text. */
    public static String strip(String text) {
        return OUTER_BLANKS.matcher(text).replaceAll("");
    }

    /** Returns the text that {@link #value} reads as this value. */
    public static String quote(String value) {
        String delimiter = value.contains("\"") ? "'" : "\"";
        return value(value).equals(value) ? value : delimiter + value + delimiter;
    }

    /**
     * Returns the end of a line that is a comment, with the blanks before it; empty if there is none. The line must be
     * of a file in which no value, even in quotes, can have a {@code #} after a blank.
     */
    public static String commentOf(String line) {
        Matcher comment = LINE_COMMENT.matcher(line);
        return comment.find() ? line.substring(comment.start()) : "";
    }

    /**
     * Splits a text at blanks, except in quotes, which are removed. A word keeps the invisible blanks after its start.
     */
    public static List<String> words(String text) {
        return WORD.matcher(text).results().map(ValueText::matchedGroup).toList();
    }

    /** Splits a text at blanks, and keeps all quotes, because they may be part of a user name. */
    public static List<String> literalWords(String text) {
        return SEPARATORS.splitAsStream(text).filter(word -> !word.isEmpty()).toList();
    }

    private static String matchedGroup(MatchResult match) {
        return IntStream.rangeClosed(1, match.groupCount())
                .mapToObj(match::group)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }
}
