package io.epona.logging;

import java.util.HexFormat;

/**
 * Escapes the characters with which a client's text could forge a log line, send commands to a terminal, or reorder
 * what a reader sees. Letters of all scripts, tabs and the joiners that scripts and emoji need stay as they are.
 */
public final class InertText {
    private InertText() {}

    /** Whether this is a control character other than the tab, a line or paragraph separator, or a bidi control. */
    public static boolean isActive(char c) {
        if (c < 0xA0) {
            return c != '\t' && Character.isISOControl(c);
        }
        return c == 0x061C || c == 0x200E || c == 0x200F || c >= 0x2028 && c <= 0x202E || c >= 0x2066 && c <= 0x2069;
    }

    /** Returns the text as one line, with the {@linkplain #isActive active} characters escaped as in JSON. */
    public static String escape(String text) {
        StringBuilder escaped = new StringBuilder(0);
        int plainStart = 0;
        for (int i = 0; i < text.length(); i++) {
            if (isActive(text.charAt(i))) {
                escaped.append(text, plainStart, i).append(escape(text.charAt(i)));
                plainStart = i + 1;
            }
        }
        return plainStart == 0
                ? text
                : escaped.append(text, plainStart, text.length()).toString();
    }

    private static String escape(char c) {
        return switch (c) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            default -> "\\u" + HexFormat.of().toHexDigits(c);
        };
    }

    /**
     * Returns the exception itself, unless its stack trace would print active characters; then a copy with escaped
     * messages.
     *
     * @param thrown null for none
     */
    public static Throwable escape(Throwable thrown) {
        return thrown == null ? null : EscapedException.of(thrown);
    }
}
