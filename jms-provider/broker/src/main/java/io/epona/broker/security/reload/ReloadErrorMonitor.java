package io.epona.broker.security.reload;

import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the errors of files that cannot be reloaded, for the status report. The checks may block, so they run on a
 * thread of their own, which starts only if there are any. Thread-safe.
 */
public final class ReloadErrorMonitor implements AutoCloseable {
    /** An error may quote a line of its file, of any length. */
    private static final int MAX_LENGTH = 2_000;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread polling = new Thread(task, "epona-reload-checks");
        polling.setDaemon(true);
        return polling;
    });
    private volatile List<String> polled = List.of();

    /** @param checks each returns an error, or an empty string */
    public void start(List<Supplier<String>> checks) {
        if (!checks.isEmpty()) {
            thread.scheduleWithFixedDelay(
                    () -> polled = checks.stream().map(Supplier::get).toList(),
                    0,
                    UsersAndPermissionsReloader.POLL_MS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Returns all errors in one line, or an empty string. Never blocks. */
    public String errors(String usersError) {
        return join(usersError, polled);
    }

    /** Returns those that are not empty in one line. */
    public static String join(String usersError, List<String> otherErrors) {
        String all = Stream.concat(Stream.of(usersError), otherErrors.stream())
                .filter(error -> !error.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
        return all.substring(0, Math.min(all.length(), MAX_LENGTH)).replaceAll("\\p{Cntrl}", " ");
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
