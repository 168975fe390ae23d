package io.epona.broker.transaction.xa;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.protocol.BranchXid;
import io.epona.protocol.XidFormat;

/**
 * Keeps a branch from committing if a restart had lost it when the shards were backed up. Event loop only.
 *
 * <p>Otherwise: 1. Another shard prepares the branch. 2. This one restarts. 3. A backup finds the branch prepared, and
 * open nowhere. 4. The client replays and prepares it here, and its transaction manager logs the commit. 5. After a
 * restore, that commits only the other shard's part.
 *
 * <p>The shard may restart again before step 4. So the first snapshot of each incarnation journals a new backup
 * <em>generation</em>, and a replay names the generation in which its part was started. Later snapshots need no new
 * generation, because they have every branch that the incarnation has started.
 */
public final class BackupGuard {
    private final ShardMembership membership;
    private final JournalEffectWriter effects;
    private boolean hasSnapshot;

    public BackupGuard(ShardMembership membership, JournalEffectWriter effects) {
        this.membership = membership;
        this.effects = effects;
    }

    /**
     * Journals a new backup generation if this incarnation has none yet. Called before this shard's snapshot for a
     * backup of all shards, so that the generation is durable with it.
     */
    public void beforeSnapshot(long nowMs) {
        if (!hasSnapshot) {
            // A client may learn a generation that a crash undoes, and a counter would then repeat it.
            membership.setBackupGeneration(Math.max(nowMs, generation() + 1), effects);
            hasSnapshot = true;
        }
    }

    /** The current backup generation, which is positive. Clients get it in each response to an XA request. */
    public long generation() {
        return membership.backupGeneration();
    }

    /**
     * Whether a replayed branch that the broker does not have may be missing from a backup.
     *
     * @param startGeneration the backup generation in which the branch was started; 0 if the client does not know it
     */
    boolean excludes(XaParticipantSession session, BranchXid xid, long startGeneration) {
        // The only start of a local transaction's branch is sent as a replay. The shards decide it by themselves.
        boolean isLocal = xid.getFormatId() == XidFormat.CROSS_SHARD.id()
                || xid.getFormatId() == XidFormat.LEGACY_CROSS_SHARD.id();
        boolean isOlder = startGeneration != 0 && startGeneration < generation();
        return (hasSnapshot || isOlder) && !session.hasStartedBranch() && !isLocal;
    }
}
