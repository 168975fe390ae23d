package io.epona.tools.backup;

import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.files.FileStatus;
import io.epona.journal.disk.DirectoryLock;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.SegmentHeader;
import io.epona.tools.offline.CopiedSite;
import java.io.IOException;
import java.nio.file.Path;

/** Makes a data directory from a backup. The journal gets its name last, so a restore is complete or evidently not. */
public final class DataDirectoryRestore {
    private DataDirectoryRestore() {}

    /**
     * Restores into a directory that is missing, empty, or left by an unfinished restore. Blocks. A path without a
     * readable manifest leaves the directory untouched. After any later failure the directory stays marked as
     * unfinished, so that a script or a service cannot go on to start an empty broker there.
     */
    public static BackupSummary run(Path backup, Path data, BackupProgress progress) throws IOException {
        return run(BackupReader.open(existing(backup), progress), data, _ -> {});
    }

    /** Changes the restored journal in this directory, before a broker can use it. */
    interface Amendment {
        void applyTo(Path journal) throws IOException;
    }

    static BackupSummary run(BackupReader reader, Path data, Amendment amendment) throws IOException {
        return create(data, journal -> {
            requireSpace(journal, reader.length());
            BackupReader.Recovered restored = reader.copyTo(FileSystemDirectory.withPrivateFiles(journal));
            CopiedSite.leaveDeployment(journal, restored.site());
            amendment.applyTo(journal);
            return restored.summary();
        });
    }

    /** Writes a journal durably into an empty directory. */
    public interface Content {
        BackupSummary writeTo(Path journal) throws IOException;
    }

    /** @throws IOException if the disk has no room for a journal of this size */
    public static void requireSpace(Path journal, long length) throws IOException {
        long usable = new FileSystemDirectory(journal).usableSpace();
        if (usable < length) {
            throw new IOException("not enough disk space: directory=" + journal.getParent() + " neededBytes=" + length
                    + " usableBytes=" + usable);
        }
    }

    /** Like {@link #run(Path, Path, BackupProgress)}, with a journal from another source. */
    public static BackupSummary create(Path data, Content content) throws IOException {
        requireEmpty(data);
        Path unfinished = data.resolve(DataDirectoryLayout.UNFINISHED);
        // The lock is not in the directory that is renamed: Windows renames none that has an open file.
        DirectoryLock lock = BackupDirectoryLock.lock(data, "restore");
        try (lock) {
            // Another restore may have finished between the first check and the lock.
            requireEmpty(data);
            new DurableFileOperations().createPrivate(unfinished);
            StorageDirectory journal = FileSystemDirectory.withPrivateFiles(unfinished);
            for (String name : journal.list()) {
                if (SegmentHeader.isFileName(name) || name.endsWith(".tmp") || name.endsWith(".epc")) {
                    journal.delete(name);
                }
            }
            BackupSummary summary = content.writeTo(unfinished);
            // A broker may have started before the directory was marked as unfinished.
            requireEmpty(data);
            new DurableFileOperations().rename(unfinished, data.resolve(DataDirectoryLayout.JOURNAL));
            // Whoever locks the directory from now on finds the journal, and so writes nothing.
            lock.deleteFiles();
            return summary;
        }
    }

    /** Opens a backup directory for reading. */
    public static StorageDirectory existing(Path backup) throws IOException {
        if (!FileStatus.isDirectory(backup)) {
            throw new IOException("no backup here, this is not a directory: directory=" + backup);
        }
        return new FileSystemDirectory(backup);
    }

    private static void requireEmpty(Path data) throws IOException {
        BackupDirectoryLock.requireOnly(
                data,
                // A cluster node creates its lock before it finds out that it must not start.
                name -> name.equals(DataDirectoryLayout.UNFINISHED) || name.equals("cluster.lock"),
                "data directory is not empty, and a restore overwrites nothing; move its content away");
    }
}
