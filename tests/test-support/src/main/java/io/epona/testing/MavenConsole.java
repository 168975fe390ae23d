package io.epona.testing;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Maven's console. Surefire redirects {@code System.err} to report files, but forwards the native stream. Thread-safe.
 */
final class MavenConsole {
    private static final PrintStream NATIVE =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    /** Surefire runs the tests in their module's directory. */
    private static final String PREFIX = "[" + Path.of("").toAbsolutePath().getFileName() + "] ";

    private MavenConsole() {}

    static void println(String line) {
        NATIVE.println(PREFIX + line);
    }
}
