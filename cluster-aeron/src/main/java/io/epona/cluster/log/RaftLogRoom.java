package io.epona.cluster.log;

/**
 * The limits that the members' disks set for the Raft log, regardless of {@code cluster.logLength}.
 *
 * @param clusterLength the bytes that fit on every member
 * @param ownLength the bytes that this node may keep
 * @param neededFrom the position from which the slowest member needs the log
 * @param catchUpLength the bytes that this node keeps for that member, even beyond its own length
 */
public record RaftLogRoom(long clusterLength, long ownLength, long neededFrom, long catchUpLength, Pressure pressure) {
    public static final RaftLogRoom UNLIMITED = new RaftLogRoom(Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, Pressure.NONE);

    /** How urgently this node needs the space of what it purges. */
    public enum Pressure {
        NONE,
        /** Files are freed at once, though that may delay commits. */
        SHORT,
        /** Files are also purged while another node copies them, which then starts over. */
        CRITICAL
    }
}
