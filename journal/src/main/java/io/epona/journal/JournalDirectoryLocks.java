package io.epona.journal;

import io.epona.files.FileStatus;
import io.epona.journal.disk.DirectoryLock;
import io.epona.journal.disk.DirectoryLockedException;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.segment.SegmentHeader;
import io.epona.logging.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** Locks a journal's directory, which is created if it is missing. */
final class JournalDirectoryLocks {
    private JournalDirectoryLocks() {}

    static DirectoryLock acquire(Path directory) throws JournalOpenException {
        try {
            if (FileStatus.exists(directory) && !FileStatus.isDirectory(directory)) {
                throw new JournalOpenException("journal path is not a directory: directory=" + directory);
            } else if (!holdsSegments(directory)) {
                new DurableFileOperations().create(directory);
            }
            return DirectoryLock.acquire(directory);
        } catch (DirectoryLockedException e) {
            throw new JournalLockedException("journal is in use: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new JournalOpenException(
                    "journal cannot be written: directory=" + directory + " cause=" + FileErrors.describe(e), e);
        }
    }

    /** Whether the directory contains a journal, in which case the directory itself is already durable. */
    private static boolean holdsSegments(Path directory) throws IOException {
        return FileStatus.exists(directory)
                && new FileSystemDirectory(directory).list().stream().anyMatch(SegmentHeader::isFileName);
    }

    static void release(Closeable lock) throws JournalOpenException {
        try {
            lock.close();
        } catch (IOException e) {
            throw new JournalOpenException("journal cannot be released", e);
        }
    }
}
