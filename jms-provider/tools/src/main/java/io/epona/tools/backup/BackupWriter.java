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
    /** How many snapshots one backup may take. */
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
        BackupSummary summary = verify(manifest).summary();
        manifest.write(backup);
        finish(manifest);
        return summary;
    }

    BackupReader.Recovered verify(BackupManifest manifest) throws IOException {
        BackupReader reader = new BackupReader(backup, manifest, progress);
        try {
            return reader.recover(reader.view());
        } catch (IOException e) {
            throw new IOException(FileErrors.describe(e) + "; check the broker's data with epona journal verify", e);
        }
    }

    /** Deletes the files of earlier backups, and informs the broker. The new manifest must be durable. */
    void finish(BackupManifest manifest) throws IOException {
        Set<BackupSegmentFile> needed = new HashSet<>(manifest.files());
        for (BackupSegmentFile file : BackupSnapshotCopier.filesIn(backup)) {
            if (!needed.contains(file)) {
                backup.delete(file.name());
            }
        }
        source.complete(manifest.time().toEpochMilli());
    }

    /** Returns null if no backup was completed here. */
    private BackupManifest readPrevious() throws IOException {
        try {
            return backup.list().contains(BackupManifest.FILE) ? BackupManifest.read(backup) : null;
        } catch (IOException e) {
            throw unusableManifest(e);
        }
    }

    static IOException unusableManifest(IOException cause) {
        return new IOException(
                FileErrors.describe(cause) + " remedy=\"use another directory, or delete " + BackupManifest.FILE + "\"",
                cause);
    }

    private BackupManifest copy(BackupManifest previous) throws IOException {
        for (int attempt = 1; ; attempt++) {
            BackupSnapshot snapshot = source.begin();
            try {
                return copy(previous, snapshot);
            } catch (SnapshotLostException e) {
                onLost(e, attempt, progress);
            } finally {
                source.end(snapshot.id());
            }
        }
    }

    /** Gives up after the last attempt. */
    static void onLost(SnapshotLostException cause, int attempt, BackupProgress progress) throws IOException {
        if (attempt == ATTEMPTS) {
            throw new IOException("backup was interrupted " + ATTEMPTS + " times: " + cause.getMessage(), cause);
        }
        progress.onWarning("continuing with a new snapshot: " + cause.getMessage());
    }

    /** @param previous null if there is none */
    BackupManifest copy(BackupManifest previous, BackupSnapshot snapshot) throws IOException {
        String origin = (snapshot.isClustered() ? CLUSTER : "broker-") + Long.toHexString(snapshot.origin());
        checkOrigin(previous, origin, snapshot);
        BackupSnapshotCopier copier = new BackupSnapshotCopier(
                backup, source, snapshot, previous == null ? List.of() : previous.files(), progress);
        try {
            return new BackupManifest(origin, Instant.ofEpochMilli(snapshot.timeMs()), copier.run());
        } finally {
            transferredLength += copier.transferredLength();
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
