package io.epona.tools.backup;

import io.epona.broker.storage.site.SiteState;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.SegmentHeader;
import io.epona.protocol.BranchXid;
import io.epona.tools.backup.BackupProgress.Phase;
import io.epona.tools.inspect.OfflineConsistencyCheck;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.security.SecureRandom;
import java.util.List;

/** Verifies and restores a backup, which it neither locks nor modifies. Not thread-safe; blocks. */
public final class BackupReader {
    private final StorageDirectory backup;
    private final BackupManifest manifest;
    private final BackupProgress progress;
    private final ManifestSource current;

    /** Reads the manifest that the directory has now. */
    interface ManifestSource {
        BackupManifest read() throws IOException;
    }

    /** @param inDoubt the prepared XA branches that a transaction manager decides */
    record Recovered(BackupSummary summary, List<BranchXid> inDoubt, SiteState site) {}

    BackupReader(StorageDirectory backup, BackupManifest manifest, BackupProgress progress) {
        this(backup, manifest, progress, () -> BackupManifest.read(backup));
    }

    BackupReader(StorageDirectory backup, BackupManifest manifest, BackupProgress progress, ManifestSource current) {
        this.current = current;
        this.backup = backup;
        this.manifest = manifest;
        this.progress = progress;
    }

    /** @throws IOException if the directory has no complete backup */
    public static BackupReader open(StorageDirectory backup, BackupProgress progress) throws IOException {
        return new BackupReader(backup, BackupManifest.read(backup), progress);
    }

    /** The size of the backup's files. */
    public long length() {
        return manifest.length();
    }

    /**
     * Checks the digest of every file, and that a broker recovers from them.
     *
     * @throws IOException at the first damage
     */
    public BackupSummary verify() throws IOException {
        for (BackupSegmentFile file : manifest.files()) {
            report(Phase.CHECKING_FILES, file);
            read(file, _ -> {});
        }
        return recover(view()).summary();
    }

    /**
     * Copies the segments durably into an empty directory, with the checks of {@link #verify}. After a failure the
     * directory must not be used.
     *
     * <p>The copy gets a new journal id. It lacks what the original wrote after the backup, so it must never pass for
     * the original and replace a later backup, not even when compaction has left no common segment to compare.
     */
    public BackupSummary restoreTo(StorageDirectory journal) throws IOException {
        return copyTo(journal).summary();
    }

    Recovered copyTo(StorageDirectory journal) throws IOException {
        long journalId = new SecureRandom().nextLong(1, Long.MAX_VALUE);
        for (BackupSegmentFile file : manifest.files()) {
            report(Phase.COPYING, file);
            try (BackupDraftFile segment = new BackupDraftFile(journal)) {
                RestoredSegmentRewriter rewriter = new RestoredSegmentRewriter(journalId, file.base(), segment::append);
                read(file, rewriter);
                rewriter.finish();
                segment.finish(SegmentHeader.fileName(file.base()));
            }
        }
        journal.sync();
        progress.onProgress(Phase.CHECKING_RECOVERY, 0, length());
        return recover(journal);
    }

    private void report(Phase phase, BackupSegmentFile next) {
        long start = manifest.files().getFirst().base();
        progress.onProgress(phase, next.base() - start, manifest.end() - start);
    }

    private void read(BackupSegmentFile file, BackupSegmentFile.BlockSink sink) throws IOException {
        try {
            if (!file.readIntact(backup, sink)) {
                throw new IOException("backup is damaged, a file fails its checksum: " + describe(file));
            }
        } catch (NoSuchFileException e) {
            throw new IOException(
                    manifest.equals(current.read())
                            ? "backup is damaged, a file is missing: " + describe(file)
                            : "backup was updated while it was read, run the command again: directory=" + backup,
                    e);
        }
    }

    private String describe(BackupSegmentFile file) {
        return "directory=" + backup + " file=" + file.name();
    }

    /** The backup as a journal. */
    StorageDirectory view() {
        return new BackupJournalView(backup, manifest, file -> report(Phase.CHECKING_RECOVERY, file));
    }

    /** Recovery checks every record's checksum. It takes damage in the last records for a torn tail, and ends early. */
    Recovered recover(StorageDirectory journal) throws IOException {
        OfflineConsistencyCheck.Recovery recovery;
        try {
            recovery = OfflineConsistencyCheck.recover(ReadOnlyJournalInspector.open(journal), false);
        } catch (JournalOpenException
                | IllegalStateException
                | IllegalArgumentException
                | IndexOutOfBoundsException e) {
            // These exceptions would prevent a broker from starting.
            throw new IOException("a broker cannot recover from the copy: " + e.getMessage(), e);
        }
        if (recovery.endPosition() != manifest.end()) {
            throw new IOException("a broker cannot recover from the copy: its last records are damaged: position="
                    + recovery.endPosition() + " expectedEnd=" + manifest.end());
        }
        BackupSummary summary = new BackupSummary(
                manifest.origin(), manifest.time(), recovery.messageCount(), length(), recovery.problems());
        return new Recovered(summary, recovery.inDoubt(), recovery.site());
    }
}
