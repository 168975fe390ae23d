package io.epona.server.config;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which backslashes in a configuration file belong to a value. {@link java.util.Properties} takes each for an
 * escape, and drops those that escape nothing.
 */
enum ValueSyntax {
    /** The syntax has no backslashes of its own. */
    PLAIN("(?!)"),
    /** An LDAP filter, which escapes a byte as two hexadecimal digits. */
    FILTER("\\\\\\p{XDigit}{2}"),
    /**
     * A DN, a name such as {@code CORP\tom}, or a list of those. A comma or semicolon before {@code name=} is a
     * separator even if it is escaped, and so is a line break or tab after a semicolon.
     */
    NAME("(?!(?<=;)\\\\[nrt])\\\\[\\p{L}\\p{N}<>]|\\\\[,+;](?![\\s\\\\]*[\\w.-]+\\\\?=)|(?<==)\\\\#");

    static final String LOST_BACKSLASH = "backslash is read as an escape; double it if it belongs to the setting";
    static final String MALFORMED_UNICODE = "malformed Unicode escape; double a backslash before u";

    private static final Pattern BACKSLASH = Pattern.compile("\\\\(?:u\\p{XDigit}{4}|.)", Pattern.DOTALL);

    /**
     * The escapes that {@code Properties.store} writes for printable characters, quotes, and the continuation of a
     * line.
     */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:[\\\\ :=#!\"'\\n]|u\\p{XDigit}{4})");

    private final Pattern own;

    ValueSyntax(String own) {
        this.own = Pattern.compile("(?!\\\\u\\p{XDigit}{4})(?:" + own + ")");
    }

    static ValueSyntax of(ConfigKey key) {
        return switch (key) {
            case LDAP_USER_FILTER, LDAP_GROUP_FILTER -> FILTER;
            case LDAP_BIND_DN, LDAP_USER_BASE, LDAP_GROUP_BASE, DIRECTORY_ROLES -> NAME;
            default -> PLAIN;
        };
    }

    /** Doubles the value's own backslashes, so that {@code Properties} keeps them. */
    String protect(String text) {
        return BACKSLASH
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement((isOwn(text, match) ? "\\" : "") + match.group()));
    }

    /** Whether the text has both single and doubled backslashes, so that a doubled one may mean one or two. */
    boolean isMixed(String text) {
        return backslashes(text).anyMatch(match -> isOwn(text, match))
                && backslashes(text).anyMatch(match -> match.group().equals("\\\\"));
    }

    /** Whether the text has a backslash that is neither the value's own nor a usual escape, and would vanish. */
    boolean losesBackslash(String text) {
        return backslashes(text)
                .anyMatch(match ->
                        !isOwn(text, match) && !ESCAPE.matcher(match.group()).matches());
    }

    private static Stream<MatchResult> backslashes(String text) {
        return BACKSLASH.matcher(text).results();
    }

    private boolean isOwn(String text, MatchResult backslash) {
        return own.matcher(text)
                .region(backslash.start(), text.length())
                .useTransparentBounds(true)
                .lookingAt();
    }
}
