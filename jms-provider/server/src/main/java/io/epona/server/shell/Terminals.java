package io.epona.server.shell;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tells whether the process's output goes to a terminal, which Java has no API for. If that is unknown, it does not. */
final class Terminals {
    private Terminals() {}

    static boolean isStandardError() {
        return isTerminalDevice(2);
    }

    static boolean isStandardOutput() {
        return isTerminalDevice(1) || hasTerminalConsole();
    }

    /** Works on Linux only. */
    private static boolean isTerminalDevice(int descriptor) {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Whether both input and output are a terminal. JDK 22 to 24 have a console even if they are redirected. */
    private static boolean hasTerminalConsole() {
        Console console = System.console();
        try {
            return console != null
                    && (Runtime.version().feature() < 22
                            || (Boolean) Console.class.getMethod("isTerminal").invoke(console));
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }
}
