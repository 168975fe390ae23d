package io.epona.broker.site;

/**
 * The notice that followers at the primary site are shutting down. The sets have one bit for each node.
 *
 * @param reachable the nodes that the last of those followers could reach, including itself
 * @param quorum 0 if it is not known
 */
public record NodeStop(long stopping, long reachable, int quorum) {
    public static final NodeStop NONE = new NodeStop(0, 0, 0);

    /** The notice of a follower that has no view of its cluster. */
    public static final NodeStop UNKNOWN_NODE = new NodeStop(1L << (Long.SIZE - 2), 0, 0);

    boolean exists() {
        return stopping != 0;
    }

    /**
     * Whether the stopping followers leave the cluster without a quorum. That is false if they reach no quorum
     * themselves: they are then cut off, and the leader does not depend on them.
     */
    boolean endsQuorum() {
        return Long.bitCount(reachable | stopping) >= quorum && Long.bitCount(reachable & ~stopping) < quorum;
    }
}
