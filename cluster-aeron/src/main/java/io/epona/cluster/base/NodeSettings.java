package io.epona.cluster.base;

import io.epona.protocol.tls.TlsFiles;
import io.epona.protocol.transport.HostAddressCache;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A node's {@code ClusterSettings} after their validation, and the values that follow from them.
 *
 * @param membership changes while the node runs
 * @param configuredMtu 0 for the default
 * @param tls null for no encryption
 * @param isTlsRequired false without certificates
 * @param bindAddress empty for the default
 * @param names the last known addresses of the members
 */
public record NodeSettings(
        int node,
        MembershipStore membership,
        Path directory,
        long logLength,
        int heartbeatTimeoutMs,
        int configuredMtu,
        String sourcePorts,
        TlsFiles tls,
        boolean isTlsRequired,
        Set<Integer> preferredLeaders,
        int handoverDelayMs,
        String bindAddress,
        HostAddressCache names) {
    public static final int LOG_TERM_LENGTH = 16 << 20;
    public static final int SOCKET_BUFFER_LENGTH = 2 << 20;

    /**
     * The length of a Raft log file: the shortest that Aeron allows, since the log is purged in whole files. An
     * existing log keeps its own length.
     */
    public static final int LOG_FILE_LENGTH = LOG_TERM_LENGTH;

    /** The limit for all streams but the log, whose term buffers are too short for more. */
    public static final int MAX_CONTROL_MTU = 8_192;

    /** Fits a loopback interface of 64 KiB, as Linux has it, with encryption and IPv6. */
    public static final int MAX_LOG_MTU = 65_408;

    private static final int NETWORK_MTU = 1_408;
    private static final int LARGE_INTERFACE_MTU = 65_536;

    /** With the default bind address, and the JVM's resolver. */
    public NodeSettings(
            int node,
            MembershipStore membership,
            Path directory,
            long logLength,
            int heartbeatTimeoutMs,
            int configuredMtu,
            String sourcePorts,
            TlsFiles tls,
            boolean isTlsRequired,
            Set<Integer> preferredLeaders,
            int handoverDelayMs) {
        this(
                node,
                membership,
                directory,
                logLength,
                heartbeatTimeoutMs,
                configuredMtu,
                sourcePorts,
                tls,
                isTlsRequired,
                preferredLeaders,
                handoverDelayMs,
                "",
                new HostAddressCache());
    }

    /** Without preferred leaders. */
    public NodeSettings(
            int node,
            List<MemberEndpoints> members,
            Path directory,
            long logLength,
            int heartbeatTimeoutMs,
            int configuredMtu,
            String sourcePorts,
            TlsFiles tls,
            boolean isTlsRequired) {
        this(
                node,
                new MembershipStore(new MemberList(members), directory),
                directory,
                logLength,
                heartbeatTimeoutMs,
                configuredMtu,
                sourcePorts,
                tls,
                isTlsRequired,
                Set.of(),
                0);
    }

    public MemberEndpoints own() {
        return membership.configured().address(node);
    }

    /** False before this node has joined by a change of the members, and after it has left by one. */
    public boolean isVoter() {
        return membership.current().isVoter(node, own());
    }

    /** Whether this node runs Aeron, as a voter or as a learner. */
    public boolean isReplica() {
        Membership current = membership.current();
        return current.isVoter(node, own()) || current.isLearner(node, own());
    }

    /**
     * The learners that this node serves beside its {@link #memberList()}. A member and its successor ignore each
     * other.
     */
    public List<Integer> learners(Membership current) {
        return current.learners().stream()
                .filter(learner -> learner != node && current.isVoter(node, own()))
                .toList();
    }

    /** The other nodes of the {@link #memberList()} and the {@link #learners}, by their {@link Membership#id}. */
    public Map<Integer, MemberEndpoints> peers(Membership current) {
        Map<Integer, MemberEndpoints> peers = new TreeMap<>();
        MemberList list = memberList(current);
        for (int other = 0; other < list.size(); other++) {
            peers.put(current.id(other, list.address(other)), list.address(other));
        }
        for (int learner : learners(current)) {
            MemberEndpoints address = current.target().address(learner);
            peers.put(current.id(learner, address), address);
        }
        peers.remove(current.id(node, own()));
        return peers;
    }

    /** See {@link #memberList()}. */
    public List<MemberEndpoints> members() {
        return memberList().addresses();
    }

    /**
     * The members at this moment. It always has this node: one that is to join sees the target, and one that has left
     * its setting.
     */
    public MemberList memberList() {
        return memberList(membership.current());
    }

    /** Like {@link #memberList()}, in this version. */
    public MemberList memberList(Membership current) {
        if (current.members().has(node, own())) {
            return current.members();
        }
        return current.target().has(node, own()) ? current.target() : membership.configured();
    }

    public int quorum() {
        return membership.current().members().quorum();
    }

    public int mtu() {
        return configuredMtu != 0 ? configuredMtu : defaultMtu(isOnOneMachine());
    }

    /** The largest frame of a new Raft log of these members. Resolves their names. */
    public static int mtu(int configured, List<MemberEndpoints> members) {
        HostAddressCache names = new HostAddressCache();
        return configured != 0 ? configured : defaultMtu(members.stream().allMatch(member -> member.isLoopback(names)));
    }

    private static int defaultMtu(boolean isOnOneMachine) {
        return isOnOneMachine ? loopbackMtu() : NETWORK_MTU;
    }

    private static int loopbackMtu() {
        try {
            NetworkInterface loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress());
            return loopback != null && loopback.getMTU() >= LARGE_INTERFACE_MTU ? MAX_LOG_MTU : MAX_CONTROL_MTU;
        } catch (SocketException _) {
            return MAX_CONTROL_MTU;
        }
    }

    /** Whether a Raft log has frames that only loopback carries whole, though the members are on a network now. */
    public boolean isLogMovedOffLoopback(int logMtu) {
        return logMtu > MAX_CONTROL_MTU && !isOnOneMachine();
    }

    /** Whether the nodes reach each other without a network. */
    public boolean isOnOneMachine() {
        // The node's own name is known once it listens, and usually decides without a lookup.
        return own().isLoopback(names) && members().stream().allMatch(member -> member.isLoopback(names));
    }

    /** The form that Aeron reads. */
    public String describe() {
        return memberList().describe();
    }
}
