package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView.Role;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How much the leader may propose before the compaction of a full disk waits for the slowest member. Compaction can
 * write far more than the short Raft log of a full cluster holds, and a member that the log has left behind must
 * resync.
 *
 * <p>A member that does not respond counts where it was last seen, and one that was never seen as too far behind.
 * Followers keep track too, so this holds across a failover. One thread updates it, and any thread may ask.
 */
final class CompactionAllowance {
    /** How long a member is waited for that does not respond, or is too far behind and does not advance. */
    static final long GRACE_NS = TimeUnit.SECONDS.toNanos(60);

    private final long[] logEnds;
    private final long[] followedNs;
    private volatile long proposedLimit;
    private volatile long updatedNs;

    CompactionAllowance(int memberCount, long nowNs) {
        logEnds = new long[memberCount];
        followedNs = new long[memberCount];
        Arrays.fill(followedNs, nowNs);
        updatedNs = nowNs;
    }

    /**
     * @param disks of this node and of the others that have responded
     * @param maxLag how many bytes of the Raft log a member may be behind
     * @param proposed the total of proposed bytes before the reports were asked for
     */
    void update(NodeDisk own, List<NodeDisk> disks, long maxLag, long proposed, long nowNs) {
        long end = own.log().end();
        for (NodeDisk disk : disks) {
            int node = disk.node();
            // A node that is starting does not know its log yet.
            long reported = disk.log().end() > 0 ? disk.log().end() : logEnds[node];
            if (disk.role() == Role.DISK_FULL) {
                // Do not wait for a member whose disk is full: no Raft log is kept for it, and it may need this
                // compaction in order to rejoin.
                followedNs[node] = nowNs - GRACE_NS;
            } else if (reported > logEnds[node] || end - reported < maxLag / 2) {
                followedNs[node] = nowNs;
            }
            logEnds[node] = reported;
        }
        long slowest = end;
        for (int node = 0; node < logEnds.length; node++) {
            if (nowNs - followedNs[node] < GRACE_NS) {
                slowest = Math.min(slowest, logEnds[node]);
            }
        }
        proposedLimit = proposed + maxLag - (end - slowest);
        updatedNs = nowNs;
    }

    /** Whether compaction may go on after this total of proposed bytes. It also may once the updates have ceased. */
    boolean permits(long proposed, long nowNs) {
        return proposed < proposedLimit || nowNs - updatedNs >= GRACE_NS;
    }
}
