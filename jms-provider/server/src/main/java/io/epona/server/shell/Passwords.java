package io.epona.server.shell;

import io.epona.protocol.text.TextLines;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/**
 * Reads passwords from a file, standard input or the terminal. They are never arguments, which every user of the
 * machine can read.
 */
public final class Passwords {
    private Passwords() {}

    /** The first line of a file. */
    public static String ofFile(Path file) throws CommandException, IOException {
        try (TextLines lines = TextLines.of(file)) {
            return require(lines.next(), "password file is empty: file=" + file);
        }
    }

    /** The first line of standard input. */
    public static String ofInput(InputStream input) throws CommandException, IOException {
        // Not closed, because the caller owns standard input.
        TextLines lines = new TextLines(input, "from=standardInput");
        return require(lines.next(), "no password on standard input");
    }

    /** Prompts for a password without echoing it. */
    public static String ofConsole(Console console, String prompt) throws CommandException {
        char[] typed = console.readPassword("%s: ", prompt);
        return require(typed == null ? null : new String(typed), "no password entered");
    }

    private static String require(String password, String problem) throws CommandException {
        if (password == null || password.isEmpty()) {
            throw new CommandException(ExitCode.FAILED, problem, null);
        }
        return password;
    }
}
