package io.epona.server.shell;

import io.epona.files.FileStatus;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Tells whether the process's output goes to a terminal, which Java has no API for. If that is unknown, it does not.
 */
public final class Terminals {
    private Terminals() {}

    public static boolean isStandardError() {
        return isTerminalDevice(2);
    }

    static boolean isStandardOutput() {
        return isTerminalDevice(1) || console().isPresent();
    }

    /** Whether standard error is a terminal on which the output may appear too, also through a pipe. */
    public static boolean mayShareScreen() {
        try {
            return isStandardError() && !FileStatus.isRegularFile(Path.of("/proc/self/fd/1"));
        } catch (IOException _) {
            return true;
        }
    }

    /** Works on Linux only. */
    private static boolean isTerminalDevice(int descriptor) {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    /** The console, if both input and output are a terminal. */
    public static Optional<Console> console() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal);
    }
}
