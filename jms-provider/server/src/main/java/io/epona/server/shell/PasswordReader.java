package io.epona.server.shell;

import io.epona.protocol.text.TextLineReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/**
 * Reads passwords from a file, standard input or the terminal. They are never arguments, which every user of the
 * machine can read.
 */
public final class PasswordReader {
    private PasswordReader() {}

    /** The first line of a file. */
    public static String ofFile(Path file) throws CommandFailedException, IOException {
        try (TextLineReader lines = TextLineReader.of(file)) {
            return require(lines.next(), "password file is empty: file=" + file);
        }
    }

    /** The first line of standard input. */
    public static String ofInput(InputStream input) throws CommandFailedException, IOException {
        // Not closed, because the caller owns standard input.
        TextLineReader lines = new TextLineReader(input, "from=standardInput");
        return require(lines.next(), "no password on standard input; in a script, use --password-file");
    }

    /** Prompts for a password without echoing it. */
    public static String ofConsole(Console console, String prompt) throws CommandFailedException {
        char[] typed = console.readPassword("%s: ", prompt);
        return require(typed == null ? null : new String(typed), "no password entered");
    }

    private static String require(String password, String problem) throws CommandFailedException {
        if (password == null || password.isEmpty()) {
            throw new CommandFailedException(CliExitCode.FAILED, problem, null);
        }
        return password;
    }
}
