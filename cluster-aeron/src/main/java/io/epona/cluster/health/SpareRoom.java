package io.epona.cluster.health;

import java.util.function.LongSupplier;

/**
 * Whether every member has room for more garbage in its journal, besides a Raft log of full length. The room of a
 * member that does not respond is its last known one, less all that the cluster has written since, which it has to
 * apply when it returns. Updated by the monitor's thread, and read by any.
 */
final class SpareRoom {
    /** The position in the Raft log at which the room of the last complete round is used up. */
    private long endPosition;

    private volatile boolean isLeft;

    /** @param journalLength the size of this node's journal; may list its directory */
    void update(ClusterDiskRule rule, NodeDisk own, LongSupplier journalLength) {
        long room = rule.spareRoom(journalLength);
        if (rule.disks().size() == rule.memberCount()) {
            endPosition = own.log().end() + room;
        }
        isLeft = room > 0 && own.log().end() < endPosition;
    }

    boolean isLeft() {
        return isLeft;
    }
}
