package io.epona.server.message;

import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Tracks which input lines of {@code epona send} were confirmed. Thread-safe. */
final class SendConfirmationTracker {
    private static final int SHOWN_LIMIT = 10;

    private final MessageProgressMeter progress;
    /** Bounded by the window or transaction size, because sending stops at the first failure. */
    private final TreeSet<Long> unconfirmed = new TreeSet<>();

    private Exception cause;

    SendConfirmationTracker(MessageProgressMeter progress) {
        this.progress = progress;
    }

    void confirmed(long count) {
        progress.add(count);
    }

    /** Records an inclusive range of lines as unconfirmed. */
    synchronized void notConfirmed(long firstLine, long lastLine, Exception e) {
        for (long line = firstLine; line <= lastLine; line++) {
            unconfirmed.add(line);
        }
        cause = cause == null ? e : cause;
    }

    synchronized boolean hasFailed() {
        return cause != null;
    }

    /** @throws CommandFailedException if anything was not confirmed, naming its lines */
    synchronized void check() throws CommandFailedException {
        if (cause != null) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "not confirmed: lines=" + ranges() + " confirmed=" + progress.count() + " notSentAfterLine="
                            + unconfirmed.last() + " cause=" + CommandErrorReporter.cause(cause),
                    cause);
        }
    }

    private String ranges() {
        List<String> ranges = new ArrayList<>();
        Long first = unconfirmed.first();
        while (first != null && ranges.size() < SHOWN_LIMIT) {
            long last = first;
            while (unconfirmed.contains(last + 1)) {
                last++;
            }
            ranges.add(first == last ? first.toString() : first + ".." + last);
            first = unconfirmed.higher(last);
        }
        return String.join(",", ranges) + (first == null ? "" : ",…");
    }
}
