package io.epona.journal.disk;

import io.epona.logging.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Properties;

/**
 * Locks a directory for one owner among all processes, until it is closed or the process exits. Any thread.
 *
 * <p>It is an operating system lock on a dedicated file; the owner's pid is in a second file, for diagnostics. POSIX
 * drops a process's locks on a file when the process closes <em>any</em> descriptor of that file, so a second attempt
 * in the same process must not even open it. Such attempts are detected first through a system property, which all
 * class loaders of a JVM share.
 */
public final class DirectoryLock implements Closeable {
    static final String PID_FILE = "journal.pid";

    private static final String LOCK_FILE = "journal.lock";
    private static final String KEY_PREFIX = "io.epona.journal.lock.";

    private final Path directory;
    private final String key;
    private final FileLock lock;

    private DirectoryLock(Path directory, String key, FileLock lock) {
        this.directory = directory;
        this.key = key;
        this.lock = lock;
    }

    /**
     * Locks a directory that exists.
     *
     * @throws DirectoryLockedException if it is held, be it by this process or another
     */
    public static DirectoryLock acquire(Path directory) throws IOException, DirectoryLockedException {
        Path path = directory.toRealPath();
        String pid = Long.toString(ProcessHandle.current().pid());
        String key = KEY_PREFIX + path;
        Properties held = System.getProperties();
        if (held.putIfAbsent(key, pid) != null) {
            throw new DirectoryLockedException(path, pid);
        }
        FileChannel channel = null;
        try {
            channel = FileChannel.open(path.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            FileLock lock = FileErrors.naming("lock", path.resolve(LOCK_FILE), channel::tryLock);
            if (lock == null) {
                throw new DirectoryLockedException(path, readPid(path));
            }
            Path pidFile = path.resolve(PID_FILE);
            FileErrors.naming("write", pidFile, () -> Files.writeString(pidFile, pid, StandardCharsets.US_ASCII));
            return new DirectoryLock(path, key, lock);
        } catch (IOException | DirectoryLockedException | OverlappingFileLockException e) {
            held.remove(key);
            if (channel != null) {
                channel.close();
            }
            throw e;
        }
    }

    private static String readPid(Path directory) throws IOException {
        try {
            return Files.readString(directory.resolve(PID_FILE), StandardCharsets.US_ASCII)
                    .strip();
        } catch (NoSuchFileException _) {
            // The owner locks first and writes its pid second.
            return "unknown";
        }
    }

    /** Deletes the lock's files, after which it excludes no other process. */
    public void deleteFiles() throws IOException {
        Files.delete(directory.resolve(PID_FILE));
        Files.delete(directory.resolve(LOCK_FILE));
    }

    @Override
    public void close() throws IOException {
        lock.acquiredBy().close();
        System.getProperties().remove(key);
    }
}
