package io.epona.tools.backup;

import io.epona.journal.disk.StorageDirectory;
import io.epona.logging.FileErrors;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.tools.backup.BackupSource.SnapshotLostException;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Brings a backup up to date. It adds files, verifies them, replaces the manifest, and only then deletes the files of
 * the previous backup, which therefore survives any failure. The caller locks the directory. Single use; blocks.
 */
public final class BackupWriter {
    /** How many snapshots one run may take. */
    private static final int ATTEMPTS = 5;

    private static final String CLUSTER = "cluster-";
    private static final String CLUSTER_WITHOUT_ID = CLUSTER + 0;

    private final StorageDirectory backup;
    private final BackupSource source;
    private final BackupProgress progress;
    private long transferredLength;

    public BackupWriter(StorageDirectory backup, BackupSource source, BackupProgress progress) {
        this.backup = backup;
        this.source = source;
        this.progress = progress;
    }

    /** The bytes that were fetched from the broker, because the directory did not have them. */
    public long transferredLength() {
        return transferredLength;
    }

    /** Returns once the new backup is verified and durable. */
    public BackupSummary run() throws IOException {
        BackupManifest previous = readPrevious();
        BackupDraftFile.deleteLeftover(backup);
        BackupManifest manifest = copy(previous);
        BackupReader reader = new BackupReader(backup, manifest, progress);
        BackupSummary summary;
        try {
            summary = reader.recover(reader.view());
        } catch (IOException e) {
            throw new IOException(FileErrors.describe(e) + "; check the broker's data with epona journal verify", e);
        }
        manifest.write(backup);
        Set<BackupSegmentFile> needed = new HashSet<>(manifest.files());
        for (BackupSegmentFile file : BackupSnapshotCopier.filesIn(backup)) {
            if (!needed.contains(file)) {
                backup.delete(file.name());
            }
        }
        source.complete(manifest.time().toEpochMilli());
        return summary;
    }

    /** Returns null if no backup was completed here. */
    private BackupManifest readPrevious() throws IOException {
        try {
            return backup.list().contains(BackupManifest.FILE) ? BackupManifest.read(backup) : null;
        } catch (IOException e) {
            throw new IOException(
                    FileErrors.describe(e) + " remedy=\"use another directory, or delete " + BackupManifest.FILE + "\"",
                    e);
        }
    }

    private BackupManifest copy(BackupManifest previous) throws IOException {
        for (int attempt = 1; ; attempt++) {
            BackupSnapshot snapshot = source.begin();
            String origin = (snapshot.isClustered() ? CLUSTER : "broker-") + Long.toHexString(snapshot.origin());
            BackupSnapshotCopier copier = new BackupSnapshotCopier(
                    backup, source, snapshot, previous == null ? List.of() : previous.files(), progress);
            try {
                checkOrigin(previous, origin, snapshot);
                return new BackupManifest(origin, Instant.ofEpochMilli(snapshot.timeMs()), copier.run());
            } catch (SnapshotLostException e) {
                if (attempt == ATTEMPTS) {
                    throw new IOException("backup was interrupted " + ATTEMPTS + " times: " + e.getMessage(), e);
                }
                progress.onWarning("continuing with a new snapshot: " + e.getMessage());
            } finally {
                transferredLength += copier.transferredLength();
                source.end(snapshot.id());
            }
        }
    }

    /** A broker that has lost its data, was restored, or is the wrong one must not replace the backup. */
    private void checkOrigin(BackupManifest previous, String origin, BackupSnapshot snapshot) throws IOException {
        if (previous == null || previous.origin().equals(CLUSTER_WITHOUT_ID) && snapshot.isClustered()) {
            return;
        } else if (!previous.origin().equals(origin)) {
            throw new IOException("directory has the backup of another broker or cluster, or one from before a restore;"
                    + " use another directory: directory=" + backup + " backupOf=" + previous.origin() + " connectedTo="
                    + origin);
        } else if (!snapshot.isClustered() && snapshot.end() < previous.end()) {
            throw BackupSnapshotCopier.diverged(backup, snapshot.end());
        }
    }
}
