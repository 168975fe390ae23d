package io.epona.broker.users;

import io.epona.files.FileStatus;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Excludes other threads and processes from editing a file. The operating system releases it if the process dies.
 *
 * <p>The lock is on an empty file beside it, {@code NAME.lock}: an edit replaces the file itself, and Windows cannot
 * replace an open file. The lock file is never deleted, or one process could lock the deleted file and another its
 * successor.
 */
public final class FileEditLock implements Closeable {
    private static final long TIMEOUT_MS = 60_000;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Locks on Windows keep readers out, so the locked byte lies beyond any content. */
    private static final long LOCKED_POSITION = Long.MAX_VALUE - 1;
    /** A file lock belongs to the process, and on POSIX ends when any thread closes any descriptor of the file. */
    private static final ReentrantLock PROCESS_LOCK = new ReentrantLock();

    private FileChannel channel;
    private boolean isOnFileItself;

    private FileEditLock() {}

    /**
     * Waits up to a minute for the lock. The acquiring thread closes it.
     *
     * @param file need not exist, and must not be a symbolic link
     */
    public static FileEditLock acquire(Path file) throws IOException {
        FileEditLock lock = new FileEditLock();
        boolean isAcquired = false;
        PROCESS_LOCK.lock();
        try {
            lock.open(file);
            lock.await(file);
            isAcquired = true;
            return lock;
        } finally {
            if (!isAcquired) {
                lock.close();
            }
        }
    }

    private void open(Path file) throws IOException {
        Path lockFile = file.resolveSibling(file.getFileName() + ".lock");
        try {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                createLike(file, lockFile);
            }
            channel = FileChannel.open(
                    lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        } catch (FileSystemException e) {
            if (!FileStatus.exists(file)) {
                throw e;
            }
            // The directory may be read-only while the file is not, as with a file that is mounted into a container.
            channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
            isOnFileItself = true;
        }
    }

    /** Gives the lock file the file's owner, group and mode, so that whoever may edit the one can lock the other. */
    private static void createLike(Path file, Path lockFile) throws IOException {
        try {
            Files.createFile(
                    lockFile, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException _) {
            // Its attributes are still updated: the file may have a new owner.
        }
        try {
            PosixFileAttributes wanted = Files.readAttributes(file, PosixFileAttributes.class);
            Set<PosixFilePermission> mode = wanted.permissions();
            mode.add(PosixFilePermission.OWNER_WRITE);
            PosixFileAttributeView view =
                    Files.getFileAttributeView(lockFile, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setPermissions(mode);
            view.setGroup(wanted.group());
            view.setOwner(wanted.owner());
        } catch (FileSystemException _) {
            // The file does not exist yet, or this user may not change these attributes.
        }
    }

    private void await(Path file) throws IOException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (channel.tryLock(LOCKED_POSITION, 1, false) == null) {
            if (System.nanoTime() - endNs > 0) {
                throw new IOException(
                        "file is being edited by another process: file=" + file + " waitedMs=" + TIMEOUT_MS);
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /**
     * Null, unless the lock file is not accessible and the lock is on the file itself. Then the file must be read and
     * written through this channel only.
     */
    FileChannel lockedFile() {
        return isOnFileItself ? channel : null;
    }

    @Override
    public void close() throws IOException {
        try {
            if (channel != null) {
                channel.close();
            }
        } finally {
            PROCESS_LOCK.unlock();
        }
    }
}
