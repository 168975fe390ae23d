package io.epona.server.setup;

import io.epona.server.text.ShellWord;
import java.io.File;
import java.nio.file.Path;
import java.util.List;

/** The shell into which the reader copies the commands that {@code epona init} prints. */
enum ShellSyntax {
    POSIX,
    /** The syntax that cmd and PowerShell share. They set variables differently, so these commands use none. */
    WINDOWS;

    static ShellSyntax ofThisSystem() {
        return File.separatorChar == '\\' ? WINDOWS : POSIX;
    }

    String quote(Object value) {
        return switch (this) {
            case POSIX -> ShellWord.of(value);
            // Neither a Windows path nor a URI contains a double quote.
            case WINDOWS -> value.toString().matches("[\\w\\\\/:.-]+") ? value.toString() : "\"" + value + "\"";
        };
    }

    /** Returns the commands that run {@code epona status} as the administrator of this directory. */
    List<String> statusCommands(Path directory, String uri) {
        return switch (this) {
            case POSIX -> List.of(". " + quote(directory.resolve(SetupWriter.ADMIN + ".env")), "epona status");
            case WINDOWS ->
                List.of("epona status --url " + quote(forBatchFile(uri)) + " --user " + SetupWriter.ADMIN
                        + " --password-file " + quote(directory.resolve(SetupWriter.ADMIN + ".password")));
        };
    }

    /** A batch file takes {@code %3} and {@code %2} for its arguments, and the client needs neither escape. */
    private static String forBatchFile(String uri) {
        return uri.replace("%3A", ":").replace("%20", " ");
    }
}
