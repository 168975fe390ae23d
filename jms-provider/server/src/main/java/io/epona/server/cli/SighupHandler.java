package io.epona.server.cli;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * Handles SIGHUP. It normally triggers a reload, but if the controlling terminal has been closed, the process exits, as
 * it would by default.
 */
final class SighupHandler {
    private static final Path TERMINAL = Path.of("/dev/tty");

    /** The exit code that a shell reports for a process terminated by SIGHUP. */
    private static final int EXIT_CODE = 129;

    private SighupHandler() {}

    /** Installs the handler, which runs {@code reload} on its own thread. */
    static void install(Runnable reload) {
        boolean hadTerminal = hasTerminal();
        Runnable onSignal = () -> {
            if (hadTerminal && !hasTerminal()) {
                Runtime.getRuntime().exit(EXIT_CODE);
            }
            reload.run();
        };
        try {
            // Every JDK exports these classes, but using them directly causes a warning that fails the build.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object proxy = Proxy.newProxyInstance(
                    SighupHandler.class.getClassLoader(), new Class<?>[] {handler}, (_, _, _) -> {
                        onSignal.run();
                        return null;
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance("HUP"), proxy);
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(SighupHandler.class)
                    .debug("SIGHUP is not supported on this platform: cause={}", e.toString());
        }
    }

    private static boolean hasTerminal() {
        try (InputStream terminal = Files.newInputStream(TERMINAL)) {
            return terminal != null;
        } catch (IOException _) {
            return false;
        }
    }
}
