package io.epona.server.text;

import java.io.File;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads a value as a shell would have. No shell sees a configuration file, {@code docker run --env-file} or a manifest,
 * so their values arrive with quotes, comments, carriage returns and an unexpanded {@code ~}.
 */
public final class SettingText {
    /** Includes what cannot be seen in an editor: no-break and zero-width spaces, and the byte order mark. */
    private static final String BLANK = "[\\s\\p{Z}\\u200B\\uFEFF]";

    private static final Pattern OUTER_BLANKS = Pattern.compile("^" + BLANK + "+|" + BLANK + "+\\z");

    /** Straight quotes, or the typographic ones of a word processor. */
    private static final Pattern QUOTED = Pattern.compile(
            "(?:\"(.*?)\"|'(.*?)'|\\u201C(.*?)\\u201D|\\u2018(.*?)\\u2019)" + BLANK + "*(?:#[^\\n]*)?", Pattern.DOTALL);

    /**
     * Neither {@code broker #1} nor the pattern in {@code #.maxDeliveries} has a comment. The group matches
     * a quoted value in a list, which has none either.
     */
    private static final Pattern COMMENT = Pattern.compile(
            "(=\\h*(?:\"[^\"\\n]*\"|'[^'\\n]*'))" + "|(?:^#(?=\\s|$)|(?<=" + BLANK + ")#(?=[\\s#\\p{L}]|$))[^\\n]*");

    private static final Pattern HOME = Pattern.compile("~(?:[/\\\\].*)?");

    private SettingText() {}

    /** Removes the blanks and quotes around a value, and a trailing comment. What is in quotes is kept as it is. */
    public static String value(String text) {
        Matcher quoted = QUOTED.matcher(strip(text));
        if (!quoted.matches()) {
            return strip(COMMENT.matcher(strip(text)).replaceAll("$1"));
        }
        return IntStream.rangeClosed(1, quoted.groupCount())
                .mapToObj(quoted::group)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }

    /** Removes the blanks around a text. */
    public static String strip(String text) {
        return OUTER_BLANKS.matcher(text).replaceAll("");
    }

    /** Returns the text that {@link #value} reads as this value. */
    public static String quote(String value) {
        String mark = value.contains("\"") ? "'" : "\"";
        return value(value).equals(value) ? value : mark + value + mark;
    }

    /** Returns the {@link #value} of an environment variable; empty if it is unset. */
    public static String variable(String name) {
        return value(System.getenv().getOrDefault(name, ""));
    }

    /** Replaces a leading {@code ~} with the home directory, unless the path exists as it is written. */
    public static String expandHome(String path) {
        if (!HOME.matcher(path).matches() || new File(path).exists()) {
            return path;
        }
        String home = System.getenv().getOrDefault("HOME", "");
        return (home.isEmpty() ? System.getProperty("user.home") : home) + path.substring(1);
    }

    /** Returns the path of {@link #expandHome}. */
    public static Path path(String path) {
        return Path.of(expandHome(path));
    }
}
