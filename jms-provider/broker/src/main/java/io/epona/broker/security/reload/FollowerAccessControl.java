package io.epona.broker.security.reload;

import io.epona.broker.users.Users;
import io.epona.logging.AsyncLogger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The users and permissions of a node while it is not the leader. Polls the files like
 * {@link UsersAndPermissionsReloader}: a change applies once the files are stable, and an invalid file changes nothing.
 * Thread-safe.
 */
public final class FollowerAccessControl implements AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(FollowerAccessControl.class);

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread polling = new Thread(task, "epona-node-access");
        polling.setDaemon(true);
        return polling;
    });
    /** Null until the files have been valid once. */
    private volatile Users users;

    /** Null if there is no users file. */
    private UserAndPermissionFiles files;

    /** The users from the last read of the files; null if they were invalid. */
    private Users latest;

    private String error = "";
    private List<Object> readStamp;
    private List<Object> seenStamp;

    /** @throws IllegalArgumentException if the files are invalid */
    public synchronized void start(Optional<UserAndPermissionFiles> configured) {
        files = configured.orElse(null);
        if (files == null) {
            users = Users.none();
            return;
        }
        readStamp = files.stamp();
        users = files.read(Users.none());
        thread.scheduleWithFixedDelay(
                this::poll,
                UsersAndPermissionsReloader.POLL_MS,
                UsersAndPermissionsReloader.POLL_MS,
                TimeUnit.MILLISECONDS);
    }

    /** Empty if the files have never been valid. */
    public Optional<Users> current() {
        return Optional.ofNullable(users);
    }

    /** Reads changed files, and so may block. Returns why they are invalid now, or an empty string. */
    public synchronized String error() {
        if (files != null) {
            readIfChanged();
        }
        return error;
    }

    private synchronized void poll() {
        readIfChanged();
        if (latest != null && readStamp.equals(seenStamp)) {
            users = latest;
        }
        seenStamp = readStamp;
    }

    private void readIfChanged() {
        List<Object> stamp = files.stamp();
        if (stamp.equals(readStamp)) {
            return;
        }
        readStamp = stamp;
        try {
            latest = files.read(users);
            error = "";
        } catch (IllegalArgumentException e) {
            latest = null;
            error = e.getMessage();
            LOGGER.warn("node ignores invalid users or permissions, and may not start again: {}", error);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
