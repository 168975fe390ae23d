package io.epona.cluster.log;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Decides when the leader takes a snapshot, and up to which one a node purges its Raft log. The log then grows to about
 * {@code cluster.logLength} before the next purge, or to what the disks have {@linkplain RaftLogRoom room} for. It
 * always keeps all that the journal has not synced. For one thread.
 */
public final class RaftSnapshotPolicy {
    private static final int SNAPSHOTS_PER_LOG = 4;

    /** The factor by which the retained log may grow for a member that is resyncing or catching up. */
    private static final int CATCH_UP_FACTOR = 4;

    private final long logLength;
    private final long fileLength;
    private final long keptLength;
    private final NavigableSet<Long> snapshots;
    private long lastSnapshot;
    private RaftLogRoom room = RaftLogRoom.UNLIMITED;

    /**
     * @param fileLength the log is purged in whole files
     * @param snapshots those that the node has from earlier incarnations
     */
    public RaftSnapshotPolicy(long logLength, long fileLength, List<Long> snapshots) {
        this.logLength = logLength;
        this.fileLength = fileLength;
        this.snapshots = new TreeSet<>(snapshots);
        keptLength = logLength - logLength / SNAPSHOTS_PER_LOG - fileLength;
        lastSnapshot = snapshots.isEmpty() ? 0 : this.snapshots.last();
    }

    /**
     * The earliest position from which a new member may begin to catch up. It leaves one log length before that is
     * purged.
     */
    public static long catchUpStart(RaftLogExtent log, long logLength) {
        return Math.max(log.start(), log.end() - (CATCH_UP_FACTOR - 1) * logLength);
    }

    /** About how much of a log of this length one purge removes. */
    public static long purgeLength(long logLength) {
        return logLength / SNAPSHOTS_PER_LOG;
    }

    public void limit(RaftLogRoom newRoom) {
        room = newRoom;
    }

    /** Whether the leader should have a snapshot taken; true once for each. */
    public boolean takeDue(long logPosition) {
        long interval =
                Math.min(logLength / SNAPSHOTS_PER_LOG, Math.max(fileLength, room.clusterLength() / SNAPSHOTS_PER_LOG));
        boolean isDue = logPosition - lastSnapshot >= interval;
        if (isDue) {
            lastSnapshot = logPosition;
        }
        return isDue;
    }

    public void onSnapshot(long logPosition) {
        snapshots.add(logPosition);
        lastSnapshot = Math.max(lastSnapshot, logPosition);
    }

    /** The snapshot up to which the log must be purged to fit its room; -1 if there is none. */
    public long wantedForSpace(long logPosition) {
        long needed = Math.min(room.catchUpLength(), Math.max(0, logPosition - room.neededFrom()));
        // On a short log, snapshots are a little more than a file apart. Allowing 1.5 more files leaves one before the
        // part that the slowest member needs.
        long allowed = Math.max(room.ownLength(), needed + fileLength + fileLength / 2);
        if (logPosition <= allowed || snapshots.isEmpty()) {
            return -1;
        }
        Long found = snapshots.ceiling(logPosition - allowed);
        return found == null ? snapshots.last() : found;
    }

    /**
     * The latest snapshot before which nothing is needed; -1 if there is none.
     *
     * @param syncedLogPosition how far this node's journal is synced
     */
    public long unneededBefore(long logPosition, long syncedLogPosition, boolean isMemberCatchingUp) {
        long kept = isMemberCatchingUp ? CATCH_UP_FACTOR * logLength : keptLength;
        long wanted = Math.max(logPosition - kept, wantedForSpace(logPosition));
        Long found = snapshots.floor(Math.min(wanted, syncedLogPosition));
        if (found == null) {
            return -1;
        }
        snapshots.headSet(found).clear();
        return found;
    }
}
