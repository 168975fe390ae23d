package io.epona.jms.xa;

import io.epona.protocol.BranchXid;
import io.epona.protocol.shard.ShardSets;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * The shards on which the XA branches of this process have work. An entry lasts as long as a session refers to it.
 * Thread-safe.
 */
public final class BranchPlacements {
    private final Map<BranchXid, WeakReference<Placement>> placements = new WeakHashMap<>();

    /** The state that the sessions of one branch share. Thread-safe. */
    public static final class Placement {
        private final BranchXid xid;
        private final List<Runnable> onCommitted = new ArrayList<>(1);
        private int shards;
        private int used;
        private int sources;
        private int sinks;
        private int associations;
        private volatile String rollbackReason;
        private volatile boolean isPreparedAcrossShards;
        private volatile boolean isCommitRequested;
        private volatile boolean isSealed;
        private volatile boolean isOver;
        private volatile boolean isUncounted;

        private Placement(BranchXid xid) {
            this.xid = xid;
        }

        public BranchXid xid() {
            return xid;
        }

        /** The set of shards on which the branch has started. */
        public synchronized int shards() {
            return shards;
        }

        public synchronized void add(int shard) {
            shards |= ShardSets.of(shard);
        }

        /** Notes that the branch has sent to a shard or received from it, or is about to. */
        public synchronized void onUsed(int shard) {
            used |= ShardSets.of(shard);
        }

        /** Notes that the branch has sent to a shard. */
        public synchronized void onSent(int shard) {
            onUsed(shard);
            sinks |= ShardSets.of(shard);
        }

        /** The set of shards to which the branch has sent. */
        public synchronized int sinks() {
            return sinks;
        }

        /** Notes that the branch has received from a shard. */
        public synchronized void onReceived(int shard) {
            onUsed(shard);
            sources |= ShardSets.of(shard);
        }

        /** The set of shards from which the branch has received. */
        public synchronized int sources() {
            return sources;
        }

        public synchronized boolean isUsed(int shard) {
            return ShardSets.contains(used, shard);
        }

        /** The set of shards on which the branch has started for a send that then went elsewhere. */
        public synchronized int unused() {
            return shards & ~used;
        }

        public synchronized void retain(int set) {
            shards &= set;
        }

        /** Counts a session that starts or ends its association. */
        public synchronized void addAssociations(int count) {
            associations += count;
        }

        /** Whether a session may have received messages that no shard's branch has yet. */
        public synchronized boolean isAssociated() {
            return associations > 0;
        }

        /** Why the branch must not commit although its shards may not know; usually null. */
        public String rollbackReason() {
            return rollbackReason;
        }

        public void markRollbackOnly(String reason) {
            rollbackReason = reason;
        }

        /** Whether a shard has been unreachable for the branch, so that a rollback is no failed delivery. */
        public boolean isUncounted() {
            return isUncounted;
        }

        public void markUncounted() {
            isUncounted = true;
        }

        /** Whether a one-phase commit has prepared it as a cross-shard transaction. */
        public boolean isPreparedAcrossShards() {
            return isPreparedAcrossShards;
        }

        public void onPreparedAcrossShards() {
            isPreparedAcrossShards = true;
        }

        /** Whether its only shard was asked to commit it in one phase. */
        public boolean isCommitRequested() {
            return isCommitRequested;
        }

        public void onCommitRequested() {
            isCommitRequested = true;
        }

        /** Notes that the branch is prepared, or that its rollback has begun. */
        public void seal() {
            isSealed = true;
        }

        /** Whether its sessions can still resume or end their parts. */
        public boolean isOpen() {
            return !isSealed && !isOver;
        }

        public boolean isOver() {
            return isOver;
        }

        /** Adds a task that runs without any lock if the branch commits. */
        public synchronized void whenCommitted(Runnable task) {
            onCommitted.add(task);
        }

        private synchronized List<Runnable> commitTasks() {
            return List.copyOf(onCommitted);
        }
    }

    /** Null if no session of this process is known to take part in the branch. */
    public synchronized Placement find(BranchXid xid) {
        WeakReference<Placement> found = placements.get(xid);
        return found == null ? null : found.get();
    }

    /** Creates the entry of a new branch, which replaces any other. */
    public synchronized Placement create(BranchXid xid) {
        Placement placement = new Placement(xid);
        // A put would keep the former key, which nothing may refer to.
        placements.remove(xid);
        placements.put(xid, new WeakReference<>(placement));
        return placement;
    }

    /** Removes a completed branch. */
    public void remove(Placement placement, boolean isCommitted) {
        synchronized (this) {
            if (find(placement.xid) == placement) {
                placements.remove(placement.xid);
            }
        }
        placement.isOver = true;
        if (isCommitted) {
            placement.commitTasks().forEach(Runnable::run);
        }
    }
}
