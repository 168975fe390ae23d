package io.epona.broker.security.reload;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.users.PermissionChangeAuditor;
import io.epona.broker.users.ReloadOrigin;
import io.epona.broker.users.Users;
import io.epona.logging.AsyncLogger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reloads users and permissions, on request and when their files change. An invalid file changes nothing. Thread-safe.
 */
public final class UsersAndPermissionsReloader implements AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(UsersAndPermissionsReloader.class);

    /** The polling interval for the files. */
    static final long POLL_MS = 1_000;

    private static final long LOOP_TIMEOUT_MS = 10_000;

    private final UserAndPermissionFiles files;
    private final Supplier<Optional<Users>> lastValid;
    private final BrokerEventLoop loop;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread looking = new Thread(task, "epona-access");
        looking.setDaemon(true);
        return looking;
    });
    private volatile Users users;
    private volatile String error = "";
    private Consumer<Users> onChange;
    /** The files' stamp at the last read. */
    private List<Object> readStamp;
    /** The files' stamp at the last poll. */
    private List<Object> seenStamp;

    /**
     * Reads the files for the first time.
     *
     * @param lastValid what a cluster node has in force. It starts a broker after each loss of leadership, and must
     *     neither end then because of a failed reload, nor return to older users.
     * @throws IllegalArgumentException if a file is unreadable or invalid, and none was valid before; the message names
     *     the file and line
     */
    public UsersAndPermissionsReloader(
            UserAndPermissionFiles files, Supplier<Optional<Users>> lastValid, BrokerEventLoop loop) {
        this.lastValid = lastValid;
        this.files = files;
        this.loop = loop;
        readStamp = files.stamp();
        try {
            users = files.read(lastValid.get().orElseGet(Users::none));
        } catch (IllegalArgumentException e) {
            users = lastValid.get().orElseThrow(() -> e);
            error = e.getMessage();
        }
        PermissionChangeAuditor.noteStart(users);
    }

    /** Returns the current users. */
    public Users users() {
        return users;
    }

    /** Returns the error of the last reload, or an empty string. Never blocks. */
    public String error() {
        return error;
    }

    /** Starts polling the files. The listener runs on the event loop. */
    public synchronized void start(Consumer<Users> listener) {
        onChange = listener;
        thread.scheduleWithFixedDelay(this::poll, POLL_MS, POLL_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * Applies changes made since the first read: recovery can take long, and a node may have been a follower for
     * months.
     */
    public synchronized void catchUp() {
        if (!files.stamp().equals(readStamp) && reload(ReloadOrigin.FILE) != null) {
            lastValid.get().ifPresent(valid -> applyAsync(valid, ReloadOrigin.FILE));
        }
    }

    /**
     * A file that has changed since the last poll may be half written, so it is read only once it has been stable for
     * one interval.
     */
    private synchronized void poll() {
        List<Object> stamp = files.stamp();
        boolean isSettled = stamp.equals(seenStamp);
        seenStamp = stamp;
        if (isSettled && !stamp.equals(readStamp)) {
            reload(ReloadOrigin.FILE);
        }
    }

    /** Reads the files and blocks until they are applied. Returns the error text, or null on success. */
    public synchronized String reload(ReloadOrigin origin) {
        String problem = readFiles(origin);
        error = problem == null ? "" : problem;
        origin.audit(problem == null ? "reloaded" : "not reloaded");
        return problem;
    }

    private String readFiles(ReloadOrigin origin) {
        readStamp = files.stamp();
        String problem;
        try {
            apply(files.read(lastValid.get().orElse(users)), origin);
            LOGGER.info("users and permissions reloaded: users={} rights={}", files.users(), files.rights());
            return null;
        } catch (IllegalArgumentException e) {
            problem = e.getMessage();
        } catch (InterruptedException | ExecutionException | TimeoutException | RuntimeException e) {
            // The broker is stopping or has failed.
            problem = "broker did not apply them: cause=" + e;
        }
        LOGGER.error("reload failed, users and permissions are unchanged: {}", problem);
        return problem;
    }

    private void apply(Users read, ReloadOrigin origin)
            throws InterruptedException, ExecutionException, TimeoutException {
        applyAsync(read, origin).get(LOOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<Void> applyAsync(Users read, ReloadOrigin origin) {
        CompletableFuture<Void> isInForce = new CompletableFuture<>();
        loop.schedule(0, () -> {
            // Audit here, because the change takes effect even if the caller has stopped waiting.
            PermissionChangeAuditor.noteChanges(users, read, origin);
            onChange.accept(read);
            users = read;
            isInForce.complete(null);
        });
        return isInForce;
    }

    /** Reloads without blocking the caller. */
    public void reloadOnRequest(ReloadOrigin origin, Consumer<String> onEnd) {
        thread.execute(() -> onEnd.accept(reload(origin)));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
