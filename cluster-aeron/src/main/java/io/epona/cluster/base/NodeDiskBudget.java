package io.epona.cluster.base;

/**
 * How a node divides the free space of its disk. From the top:
 *
 * <ol>
 *   <li>Above twice the {@link #reserve}, the Raft log may grow up to {@code cluster.logLength}. Below, it shrinks.
 *   <li>Below the reserve, the disk is full and the cluster rejects sends. The reserve takes what was under way, the
 *       journal's growth while the backlog is drained, and the shortest Raft log.
 *   <li>Below the {@link #FLOOR}, any write may fail, so the node leaves if the others can do without it.
 * </ol>
 *
 * @param logLength {@code cluster.logLength}
 * @param segmentLength of the journal
 */
public record NodeDiskBudget(long logLength, int segmentLength) {
    public static final long FLOOR = 16L << 20;

    /** The files of a Raft log that is purged as far as it can be. */
    public static final long SHORTEST_LOG = 3L * NodeSettings.LOG_FILE_LENGTH;

    /** How much the leader may accept after a disk has become full, until it knows. */
    private static final long BURST = 32L << 20;

    /** Four of the longest files that an existing Raft log may have. */
    private static final long MAX_LOG_RESERVE = 256L << 20;

    /**
     * The journal segments reserved for draining a full disk: two for the leader's compaction, and one because a
     * follower drops its segments later than the leader.
     */
    private static final int DRAIN_SEGMENTS = 3;

    /** The segment files of a follower's journal without messages, the prepared one included. */
    private static final int EMPTY_SEGMENTS = 4;

    /** The segment files that a follower has beyond the leader's log: the prepared one, and one that it drops later. */
    private static final int EXTRA_SEGMENTS = 2;

    public long reserve() {
        long forLog = Math.min(MAX_LOG_RESERVE, Long.highestOneBit(logLength) / 2);
        return Math.max(forLog, BURST + (long) DRAIN_SEGMENTS * segmentLength + SHORTEST_LOG + FLOOR);
    }

    /**
     * How many bytes the leader may propose on one report of a node's free space. Each goes to the Raft log and the
     * journal.
     */
    public long sendCredit(long usable) {
        return (usable - reserve()) / 2 + BURST;
    }

    /** How long the leader's journal may be, for a node with this much for its files and free space together. */
    public long journalCapacity(long capacity) {
        return capacity - SHORTEST_LOG - FLOOR - (long) EXTRA_SEGMENTS * segmentLength;
    }

    /** The free space with which a full disk has room again. */
    public long roomAgain() {
        return reserve() + NodeSettings.LOG_FILE_LENGTH;
    }

    /** The free space that the Raft log leaves to the journal. */
    public long logThreshold() {
        return 2 * reserve();
    }

    /** The free space that the log which is pinned for another node's resync may not take. */
    public long pinThreshold() {
        return reserve() / 2;
    }

    /** How much of the Raft log a node that is short of space keeps for members that are behind. */
    public long catchUpLength() {
        return reserve() / 4;
    }

    /** The free space that must be left after a resync, for the node to take part in a drain. */
    public long afterResync() {
        return segmentLength + 2 * FLOOR;
    }

    /** With less for its files and free space together, a node may be full although the cluster has no messages. */
    public long minCapacity() {
        return roomAgain() + (long) EMPTY_SEGMENTS * segmentLength + SHORTEST_LOG;
    }
}
