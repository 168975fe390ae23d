package io.epona.tools.backup;

import io.epona.files.FileStatus;
import io.epona.journal.disk.DirectoryLock;
import io.epona.journal.disk.DirectoryLockedException;
import io.epona.journal.disk.DurableFileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Claims the directory that a backup or a restore writes to. Blocks. */
public final class BackupDirectoryLock {
    /** The files of a lock, and what a file system has in the root of an empty volume. */
    private static final Set<String> IGNORED = Set.of("journal.lock", "journal.pid", "lost+found");

    private BackupDirectoryLock() {}

    /**
     * Creates a backup directory if it is missing, and locks it.
     *
     * @throws IOException if it is in use, or has other files and no backup
     */
    public static DirectoryLock acquire(Path backup) throws IOException {
        if (!FileStatus.exists(backup.resolve(BackupManifest.FILE))) {
            requireOnly(
                    backup,
                    name -> name.equals(BackupDraftFile.NAME)
                            || BackupSegmentFile.parse(name).isPresent()
                            || ShardedBackup.isShardDirectory(name),
                    "directory is neither empty nor a backup, use another one");
        }
        return lock(backup, "backup");
    }

    /** Fails unless a directory is missing, or has only the allowed entries. */
    static void requireOnly(Path directory, Predicate<String> isAllowed, String problem) throws IOException {
        if (!FileStatus.exists(directory)) {
            return;
        } else if (!FileStatus.isDirectory(directory)) {
            throw new IOException("not a directory: directory=" + directory);
        }
        try (Stream<Path> entries = Files.list(directory)) {
            Optional<String> other = entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !IGNORED.contains(name) && !isAllowed.test(name))
                    .min(String::compareTo);
            if (other.isPresent()) {
                throw new IOException(problem + ": directory=" + directory + " found=" + other.get());
            }
        }
    }

    static DirectoryLock lock(Path directory, String operation) throws IOException {
        new DurableFileOperations().createPrivate(directory);
        try {
            return DirectoryLock.acquire(directory);
        } catch (DirectoryLockedException e) {
            throw new IOException("another " + operation + " is writing to this directory: " + e.getMessage(), e);
        }
    }
}
