package io.epona.broker;

import io.epona.broker.users.Users;
import io.epona.logging.AsyncLogger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The users and permissions of a node while it is not the leader. Polls the files like {@link UsersAndPermissionsReloader}: a change
 * applies once the files are stable, and an invalid file changes nothing. Thread-safe.
 */
final class FollowerAccessControl implements AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(FollowerAccessControl.class);

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread polling = new Thread(task, "epona-node-access");
        polling.setDaemon(true);
        return polling;
    });
    /** Null until the files have been valid once. */
    private volatile Users users;

    private List<Object> readStamp;
    private List<Object> seenStamp;

    FollowerAccessControl(BrokerBuilder settings) {
        Optional<Path> file = settings.users();
        if (file.isEmpty()) {
            users = Users.none();
            return;
        }
        UserAndPermissionFiles files = new UserAndPermissionFiles(
                file.get(), settings.rights().orElse(null), settings.anonymous().orElse(false));
        read(files);
        thread.scheduleWithFixedDelay(
                () -> poll(files),
                UsersAndPermissionsReloader.POLL_MS,
                UsersAndPermissionsReloader.POLL_MS,
                TimeUnit.MILLISECONDS);
    }

    /** Empty if the files have never been valid. */
    Optional<Users> current() {
        return Optional.ofNullable(users);
    }

    private void poll(UserAndPermissionFiles files) {
        List<Object> stamp = files.stamp();
        boolean isSettled = stamp.equals(seenStamp);
        seenStamp = stamp;
        if (isSettled && !stamp.equals(readStamp)) {
            read(files);
        }
    }

    private void read(UserAndPermissionFiles files) {
        readStamp = files.stamp();
        try {
            users = files.read();
        } catch (IllegalArgumentException e) {
            LOGGER.warn("node ignores invalid users or permissions: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
