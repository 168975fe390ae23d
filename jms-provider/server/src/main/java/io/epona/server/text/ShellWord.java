package io.epona.server.text;

/** Quotes an argument of a command that the reader is meant to copy into a POSIX shell. */
public final class ShellWord {
    private ShellWord() {}

    /** Returns the text of the value, in quotes unless it needs none. */
    public static String of(Object value) {
        String text = value.toString();
        return text.matches("[\\w/.-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
