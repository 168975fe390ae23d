package io.epona.cluster.log;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Decides when the leader takes a snapshot, and up to which one a node purges its Raft log. The log then grows to about
 * {@code cluster.logLength} before the next purge, and keeps all that the journal has not synced. For one thread.
 */
public final class RaftSnapshotPolicy {
    private static final int SNAPSHOTS_PER_LOG = 4;

    /** The factor by which the retained log may grow for a member that is resyncing or catching up. */
    private static final int CATCH_UP_FACTOR = 4;

    private final long logLength;
    private final long keptLength;
    private final NavigableSet<Long> snapshots;
    private long lastSnapshot;

    /**
     * @param fileLength the log is purged in whole files
     * @param snapshots those that the node has from earlier runs
     */
    public RaftSnapshotPolicy(long logLength, long fileLength, List<Long> snapshots) {
        this.logLength = logLength;
        this.snapshots = new TreeSet<>(snapshots);
        keptLength = logLength - logLength / SNAPSHOTS_PER_LOG - fileLength;
        lastSnapshot = snapshots.isEmpty() ? 0 : this.snapshots.last();
    }

    /** Whether the leader should have a snapshot taken; true once for each. */
    public boolean takeDue(long logPosition) {
        boolean isDue = logPosition - lastSnapshot >= logLength / SNAPSHOTS_PER_LOG;
        if (isDue) {
            lastSnapshot = logPosition;
        }
        return isDue;
    }

    public void onSnapshot(long logPosition) {
        snapshots.add(logPosition);
        lastSnapshot = Math.max(lastSnapshot, logPosition);
    }

    /**
     * The latest snapshot before which nothing is needed; -1 if there is none.
     *
     * @param syncedLogPosition how far this node's journal is synced
     */
    public long unneededBefore(long logPosition, long syncedLogPosition, boolean isMemberCatchingUp) {
        long kept = isMemberCatchingUp ? CATCH_UP_FACTOR * logLength : keptLength;
        Long found = snapshots.floor(Math.min(logPosition - kept, syncedLogPosition));
        if (found == null) {
            return -1;
        }
        snapshots.headSet(found).clear();
        return found;
    }
}
