package io.epona.broker.replica;

/** Why a node must replace its files with a copy of another node's; the gravest reason last. */
public enum NodeResyncReason {
    /** The others have purged the part of the Raft log that it needs next. */
    LEFT_BEHIND(true),
    /** Its files fill its disk, and those of the others are much smaller. */
    DISK_FULL(true),
    /** The Raft log is damaged before the part that a start reads. */
    RAFT_LOG_DAMAGED(true),
    JOURNAL_DAMAGED(true),
    /** Its files are a copy, which may be older than what it has acknowledged. */
    RESTORED(false),
    /** Its Raft log or its vote is damaged or gone. */
    RAFT_STATE_LOST(false),
    /** Its journal holds something that the cluster's history does not. These files are kept. */
    DIVERGED(false);

    private final boolean isRaftStateIntact;

    NodeResyncReason(boolean isRaftStateIntact) {
        this.isRaftStateIntact = isRaftStateIntact;
    }

    /** Whether the node still knows every entry that it has acknowledged and every vote that it has cast. */
    public boolean isRaftStateIntact() {
        return isRaftStateIntact;
    }
}
