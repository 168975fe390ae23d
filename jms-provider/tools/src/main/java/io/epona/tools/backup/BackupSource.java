package io.epona.tools.backup;

import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import java.io.IOException;

/** The broker that a backup is taken from. Each method blocks until it responds. */
public interface BackupSource {
    BackupSnapshot begin() throws IOException;

    /** @throws SnapshotLostException if a new snapshot may succeed */
    BackupChunk read(BackupRange range) throws IOException;

    /** Releases a snapshot. Never fails, since the broker also does that by itself. */
    void end(long snapshot);

    /**
     * Reports the snapshot time of a backup that is verified and durable. Never fails, since the backup is valid
     * anyway.
     */
    void complete(long timeMs);

    /** The broker no longer has a snapshot, as after a restart or failover. */
    sealed class SnapshotLostException extends IOException {
        private static final long serialVersionUID = 1L;

        public SnapshotLostException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The snapshot has a damaged segment, which a later one will lack. No other node has an intact copy. */
    final class SegmentDamagedException extends SnapshotLostException {
        private static final long serialVersionUID = 1L;

        public SegmentDamagedException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
