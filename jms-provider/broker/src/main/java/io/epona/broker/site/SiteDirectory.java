package io.epona.broker.site;

import io.epona.files.FileStatus;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.disk.StorageDirectory;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/** Empties a data directory for a bootstrap. Its journal must be closed. Blocks. */
final class SiteDirectory {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SiteDirectory.class);
    private static final String JOURNAL = "journal";

    private final Path data;

    /**
     * The directory of the journals that were set aside. It is created before the journal is emptied, so its existence
     * also shows that an empty journal is a standby's.
     */
    private final Path aside;

    private final DurableFileOperations files = new DurableFileOperations();

    SiteDirectory(Path data) {
        this.data = data;
        this.aside = data.resolve("reseeded");
    }

    boolean wasEmptiedForBootstrap() throws IOException {
        return FileStatus.isDirectory(aside);
    }

    /**
     * Moves the journal into a new directory below {@code reseeded}, which the offline tools can read as a data
     * directory.
     */
    void setJournalAside(long nowMs) throws IOException {
        Path target = aside.resolve(Instant.ofEpochMilli(nowMs).toString().replace(":", ""));
        moveJournalTo(target.resolve(JOURNAL));
        LOGGER.warn("journal is set aside for a new seed, delete it when it is no longer needed: directory={}", target);
    }

    /**
     * Deletes the journal of an incomplete bootstrap. It is renamed first, because a half-deleted journal would look
     * damaged after a crash.
     */
    void discardJournal() throws IOException {
        Path discarded = aside.resolve("incomplete-seed");
        delete(discarded);
        moveJournalTo(discarded);
        delete(discarded);
        LOGGER.info("seed was interrupted, and starts again: directory={}", data);
    }

    private void moveJournalTo(Path target) throws IOException {
        files.createPrivate(target.getParent());
        files.rename(data.resolve(JOURNAL), target);
        files.createPrivate(data.resolve(JOURNAL));
    }

    private static void delete(Path directory) throws IOException {
        if (FileStatus.isDirectory(directory)) {
            StorageDirectory content = new FileSystemDirectory(directory);
            for (String name : content.list()) {
                content.delete(name);
            }
            Files.delete(directory);
        }
    }
}
