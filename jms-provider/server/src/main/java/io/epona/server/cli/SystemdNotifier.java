package io.epona.server.cli;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd that a service of {@code Type=notify} has started. The JDK has no Unix datagram sockets, so a child
 * process sends the notification, and the unit needs {@code NotifyAccess=all}.
 */
final class SystemdNotifier {
    private static final Logger LOGGER = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final long TIMEOUT_MS = 30_000;

    private SystemdNotifier() {}

    /** Blocks until systemd has the notification, and does nothing unless it expects one. A failure is only logged. */
    static void notifyReady() throws InterruptedException {
        if (System.getenv("NOTIFY_SOCKET") == null) {
            return;
        }
        try {
            Process process = new ProcessBuilder("systemd-notify", "--ready")
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.INHERIT)
                    .start();
            if (!process.waitFor(TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                LOGGER.warn("systemd-notify timed out: waitedMs={}", TIMEOUT_MS);
            } else if (process.exitValue() != 0) {
                LOGGER.warn("systemd-notify failed: exitCode={}", process.exitValue());
            }
        } catch (IOException e) {
            LOGGER.warn("cannot run systemd-notify: cause={}", e.getMessage());
        }
    }
}
