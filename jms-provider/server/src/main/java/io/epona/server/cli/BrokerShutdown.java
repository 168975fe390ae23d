package io.epona.server.cli;

import io.epona.broker.BrokerStartException;
import io.epona.broker.replica.NotAMemberException;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Shuts down a broker or cluster node that has started, and reports how it ended. Thread-safe.
 *
 * @param close shuts it down gracefully, and waits until it has stopped
 * @param failure the cause if it has failed
 */
record BrokerShutdown(Runnable close, Supplier<Optional<Throwable>> failure, PrintWriter out, PrintWriter err) {
    static final String STOPPED = "Epona stopped";

    /** Stops the broker at the end of the input, which occurs when the process that writes to it exits. */
    void armForEndOf(InputStream input) {
        Thread watcher = new Thread(
                () -> {
                    awaitEnd(input);
                    close.run();
                },
                "epona-stdin");
        watcher.setDaemon(true);
        watcher.start();
    }

    /** Prints the final status line of a stopped broker, and returns its exit code. */
    int report() {
        Optional<Throwable> cause = failure.get();
        Optional<Throwable> removal = Stream.iterate(cause.orElse(null), Objects::nonNull, Throwable::getCause)
                .filter(NotAMemberException.class::isInstance)
                .findFirst();
        if (removal.isPresent()) {
            err.println("epona: " + removal.get().getMessage());
            err.flush();
            return CliExitCode.START_REFUSED;
        } else if (cause.isPresent()) {
            err.println("epona: broker failed and has stopped: " + CommandErrorReporter.rootCause(cause.get()));
            err.flush();
            // A cluster node reports invalid users and TLS files as its failure, and does not throw.
            boolean isMisconfigured = cause.get() instanceof BrokerStartException refused
                    && refused.reason() == BrokerStartException.Reason.INVALID_SETTING;
            return isMisconfigured ? CliExitCode.START_REFUSED : CliExitCode.FAILED;
        }
        out.println(STOPPED);
        out.flush();
        return CliExitCode.OK;
    }

    private static void awaitEnd(InputStream input) {
        try {
            input.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // A read error counts as the end of the input.
        }
    }
}
