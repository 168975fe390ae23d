package io.epona.tools.backup;

import io.epona.protocol.BranchXid;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.shard.ShardMap;
import java.io.IOException;
import java.util.List;

/** One shard of the deployment that a backup is taken from. */
public interface ShardBackupSource extends BackupSource {
    /** The shard's current map. */
    ShardMap map() throws IOException;

    /**
     * Takes a snapshot. The shard then sends nothing to other clients until {@link #endHold}, {@link #end} or a short
     * timeout.
     */
    BackupSnapshot beginHeld() throws IOException;

    /** The XA branches that the shard has not completed, whether prepared or not. */
    List<BranchXid> openBranches() throws IOException;

    /** @throws SnapshotLostException if the hold had ended earlier */
    void endHold(long snapshot) throws IOException;
}
