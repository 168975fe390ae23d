package io.epona.cluster.log;

/**
 * The part of the Raft log that a node has.
 *
 * @param lastTerm the latest term in it, -1 if there is none
 */
public record RaftLogExtent(long lastTerm, long start, long end) {
    /** Of a node that has never joined a leader. */
    public static final RaftLogExtent EMPTY = new RaftLogExtent(-1, 0, 0);

    /** Raft's election rule: such a log has every committed entry that the other one has. */
    public boolean isAsRecentAs(RaftLogExtent other) {
        return lastTerm != other.lastTerm ? lastTerm > other.lastTerm : end >= other.end;
    }
}
