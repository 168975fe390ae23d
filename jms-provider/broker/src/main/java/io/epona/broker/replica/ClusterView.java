package io.epona.broker.replica;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster as one node sees it. What it says of the other members is about a second old.
 *
 * @param node the number of the node whose view this is
 * @param clusterId 0 until all nodes support cluster ids
 * @param members in the order of their numbers
 * @param clockOffsetsMs for each member whose clock is known, how far that is ahead of the median of them all
 * @param fitness for each member that was compared with the leader
 * @param disks for each member that has reported its disk
 * @param sendErrors for each member whose machine keeps refusing its datagrams, the hosts that those are for, each with
 *     the cause
 */
public record ClusterView(
        int node,
        long clusterId,
        List<Member> members,
        Counters counters,
        Map<Integer, Long> clockOffsetsMs,
        Map<Integer, Fitness> fitness,
        Map<Integer, Disk> disks,
        Map<Integer, String> sendErrors) {
    /** A member with a longer {@link Member#lagMs} is not healthy. */
    public static final long MAX_LAG_MS = 3_000;

    /** A view without send errors. */
    public ClusterView(
            int node,
            long clusterId,
            List<Member> members,
            Counters counters,
            Map<Integer, Long> clockOffsetsMs,
            Map<Integer, Fitness> fitness,
            Map<Integer, Disk> disks) {
        this(node, clusterId, members, counters, clockOffsetsMs, fitness, disks, Map.of());
    }

    /** A view in which no disk is known. */
    public ClusterView(
            int node,
            long clusterId,
            List<Member> members,
            Counters counters,
            Map<Integer, Long> clockOffsetsMs,
            Map<Integer, Fitness> fitness) {
        this(node, clusterId, members, counters, clockOffsetsMs, fitness, Map.of());
    }

    /** A view in which all members are fit. */
    public ClusterView(
            int node, long clusterId, List<Member> members, Counters counters, Map<Integer, Long> clockOffsetsMs) {
        this(node, clusterId, members, counters, clockOffsetsMs, Map.of());
    }

    /** A member's role. */
    public enum Role {
        LEADER,
        /** Replicates the leader's log. */
        FOLLOWER,
        /** Follows the leader, but lags by more than {@link ClusterView#MAX_LAG_MS}. */
        LAGGING,
        /** The member has no leader, or is catching up with one. */
        ELECTING,
        /** Checks or opens its files, or waits for the other members. */
        STARTING,
        /** Copies the files of another member, or waits for one to copy from. */
        RESYNCING,
        /** The member has left the cluster until its disk has room. */
        DISK_FULL,
        /** Does not respond to the node whose view this is. */
        UNREACHABLE;

        /** Whether such a member counts towards a quorum. */
        public boolean isHealthy() {
            return this == LEADER || this == FOLLOWER;
        }

        /** As logs, JSON and metrics spell it. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A member. An unreachable one has the values of its last response, or zeros.
     *
     * @param address its entry in {@code cluster.members}
     * @param term its leadership term; without a leader, the last term in its Raft log; -1 if that is not known
     * @param logPosition up to where it knows the Raft log to be committed; without a leader, where its Raft log ends
     * @param silentMs the time since its last response
     * @param supportedEffectsVersion 0 if that is not known
     * @param activeEffectsVersion 0 if that is not known
     * @param isEncrypted whether the traffic with it is; for the node itself, whether it accepts no other traffic
     * @param alarm empty unless it keeps committed data that the quorum lacks; then the directory of that data
     * @param lagMs the time since it had last acknowledged all of the leader's log and answered a full-size datagram;
     *     for the leader, since a quorum had; 0 if that is not known
     * @param echoAgesMs for each member that it probes, the time since that one answered a full-size datagram on each
     *     probed port, as of its last response
     * @param reloadError why it cannot load a changed file, and so may not start again; empty if it can, or is
     *     unreachable
     */
    public record Member(
            int node,
            String address,
            Role role,
            long term,
            long logPosition,
            long silentMs,
            int supportedEffectsVersion,
            int activeEffectsVersion,
            boolean isEncrypted,
            String alarm,
            long lagMs,
            Map<Integer, Long> echoAgesMs,
            String reloadError) {
        /** Also true of a leader whose log no quorum replicates, although it keeps its role. */
        public boolean isLagging() {
            return lagMs > MAX_LAG_MS;
        }

        /** Whether full-size datagrams pass between the two, in both directions. */
        public boolean isConnectedTo(Member other) {
            return Math.max(echoAgesMs.getOrDefault(other.node, 0L), other.echoAgesMs.getOrDefault(node, 0L))
                    <= MAX_LAG_MS;
        }

        private boolean hasHeardWithin(Member other, long durationMs) {
            return !echoAgesMs.containsKey(other.node) || echoAgesMs.get(other.node) + silentMs <= durationMs;
        }
    }

    /**
     * Of the node itself, since its process started.
     *
     * @param droppedDatagrams that were altered, replayed or from no member
     * @param resyncCopiedBytes of the resync in progress, else 0
     * @param resyncTotalBytes likewise
     */
    public record Counters(
            long elections, long resyncs, long droppedDatagrams, long resyncCopiedBytes, long resyncTotalBytes) {}

    /**
     * Whether a member could serve the leader's clients after a failover.
     *
     * @param listenError why it cannot bind a client port, or an empty string
     * @param otherAccess the keys of the access settings in which it differs from the leader, separated by commas
     * @param hasOtherFiles whether their files have other users, roles or rules, which needs no restart to correct
     * @param inexactCopies the keys of the files that differ, but perhaps only in salts or layout, separated by commas
     */
    public record Fitness(String listenError, String otherAccess, boolean hasOtherFiles, String inexactCopies) {
        /** Of a member without a known problem. */
        public static final Fitness FIT = new Fitness("", "", false);

        /** Of a member without inexact copies. */
        public Fitness(String listenError, String otherAccess, boolean hasOtherFiles) {
            this(listenError, otherAccess, hasOtherFiles, "");
        }

        /**
         * Starts the key by which a node advertises the hash of a file's user names and roles, or permission rules.
         * That hash is the rest of the key, whose value is 0, so that it is no difference in the settings.
         */
        public static String meaningPrefix(String fileKey) {
            return "meaning " + fileKey + " ";
        }
    }

    /**
     * The disk of a member's data directory.
     *
     * @param freeBytes negative if that is not known
     * @param syncMicros the median duration of the last writes to its Raft log, with their fsync; 0 if that is not
     *     known
     * @param failingJobs the member's background jobs that keep failing, each with its cause; empty if there are none
     */
    public record Disk(long freeBytes, long syncMicros, String failingJobs) {
        /** Of a member that has not reported it. */
        public static final Disk UNKNOWN = new Disk(-1, 0);

        /** A disk on which no job fails. */
        public Disk(long freeBytes, long syncMicros) {
            this(freeBytes, syncMicros, "");
        }
    }

    /** {@link Disk#UNKNOWN} for a member that does not respond. */
    public Disk diskOf(Member member) {
        return disks.getOrDefault(member.node(), Disk.UNKNOWN);
    }

    /** {@link Fitness#FIT} if it is not known. */
    public Fitness fitnessOf(Member member) {
        return fitness.getOrDefault(member.node(), Fitness.FIT);
    }

    /**
     * Whether this member is the leader, and one that may succeed it
     * {@linkplain Fitness#hasOtherFiles has other files}.
     */
    public boolean risksLockoutWithout(int number) {
        return members.get(number).role() == Role.LEADER
                && fitness.values().stream().anyMatch(Fitness::hasOtherFiles);
    }

    /** The node whose view this is. */
    public Member self() {
        return members.get(node);
    }

    /** The leader of the latest term, if one is known. */
    public Optional<Member> leader() {
        return members.stream().filter(member -> member.role() == Role.LEADER).max(Comparator.comparing(Member::term));
    }

    /** How many bytes of the Raft log a member is behind the leader; 0 without a leader. */
    public long lag(Member member) {
        return leader().map(leader -> Math.max(0, leader.logPosition() - member.logPosition()))
                .orElse(0L);
    }

    /** 0 if the member's clock is not known. */
    public long clockOffsetMs(Member member) {
        return clockOffsetsMs.getOrDefault(member.node(), 0L);
    }

    /** Whether the member's clock is known to disagree with the others'. */
    public boolean isClockWrong(Member member) {
        return Math.abs(clockOffsetMs(member)) > PeerClocks.TOLERANCE_MS;
    }

    /** How many members a commit takes. */
    public int quorum() {
        return members.size() / 2 + 1;
    }

    /** How many members count towards a quorum. */
    public int healthyCount() {
        return (int)
                members.stream().filter(member -> member.role().isHealthy()).count();
    }

    /** Whether the cluster can commit. */
    public boolean hasQuorum() {
        return leader().isPresent() && healthyCount() >= quorum();
    }

    /** Whether the other members are a quorum without this one. */
    public boolean canStop(int number) {
        return remainingWithout(number) >= quorum();
    }

    /**
     * Whether this member {@linkplain #canStop can stop} without locking clients out, and its files let it start again.
     */
    public boolean canRestart(int number) {
        return canStop(number)
                && !risksLockoutWithout(number)
                && members.get(number).reloadError().isEmpty();
    }

    /**
     * How many members still replicate if this one stops. If it is the leader, any follower may be elected, even a
     * lagging one, so the one that is connected to the fewest counts. One that cannot listen does not count, since it
     * exits if it is elected.
     */
    public int remainingWithout(int number) {
        boolean isLeader = members.get(number).role() == Role.LEADER;
        List<Member> others = members.stream()
                .filter(member -> member.node() != number && member.role().isHealthy())
                .filter(member -> !isLeader || fitnessOf(member).listenError().isEmpty())
                .toList();
        if (!isLeader) {
            return others.size();
        }
        return members.stream()
                .filter(next -> others.contains(next) || next.role() == Role.LAGGING)
                .mapToInt(next -> 1
                        + (int) others.stream()
                                .filter(other -> other != next && next.isConnectedTo(other))
                                .count())
                .reduce(others.size(), Math::min);
    }

    /** Whether all the evidence by which {@link #canStop} counts a follower or a link is at most this old. */
    public boolean isFreshWithout(int number, long durationMs) {
        List<Member> followers = members.stream()
                .filter(member -> member.node() != number && member.role() == Role.FOLLOWER)
                .toList();
        boolean needsLinks = members.get(number).role() == Role.LEADER;
        return followers.stream()
                .allMatch(one -> one.lagMs() <= durationMs
                        && followers.stream()
                                .allMatch(other -> !needsLinks
                                        || !one.isConnectedTo(other)
                                        || one.hasHeardWithin(other, durationMs)));
    }
}
