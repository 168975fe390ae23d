package io.epona.cluster;

import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.base.NodeSettings;
import io.epona.protocol.transport.HostAddressCache;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The members of a cluster, and this node's number and settings in it.
 *
 * @param node this node's index among the members, from 0
 * @param members identical on all nodes, in the same order
 * @param directory where this node keeps its Raft state
 * @param logLength how many bytes of the Raft log are retained, so that a lagging node can catch up
 * @param heartbeatTimeoutMs the election timeout: how long the leader may be silent before followers elect another
 */
public record ClusterSettings(
        int node,
        List<ClusterMember> members,
        Path directory,
        long logLength,
        int heartbeatTimeoutMs,
        NetworkSettings network,
        PreferredLeaders preferredLeaders) {
    /** The minimum Raft log size in bytes; the log is purged in whole files. */
    public static final long MIN_LOG_LENGTH = 64L << 20;

    static final int MAX_MEMBERS = 7;

    private static final int LAST_PORT = 65_535;
    private static final Pattern HOST = Pattern.compile("[\\w.-]{1,253}|\\[[\\w:.%-]{2,64}]");

    /** With {@link NetworkSettings#DEFAULT}. */
    public ClusterSettings(
            int node, List<ClusterMember> members, Path directory, long logLength, int heartbeatTimeoutMs) {
        this(node, members, directory, logLength, heartbeatTimeoutMs, NetworkSettings.DEFAULT);
    }

    /** Without preferred leaders. */
    public ClusterSettings(
            int node,
            List<ClusterMember> members,
            Path directory,
            long logLength,
            int heartbeatTimeoutMs,
            NetworkSettings network) {
        this(node, members, directory, logLength, heartbeatTimeoutMs, network, PreferredLeaders.NONE);
    }

    /** Validates the whole. */
    public ClusterSettings {
        members = List.copyOf(members);
        checkCount(members);
        if (node < 0 || node >= members.size()) {
            throw new IllegalArgumentException("no such member: node=" + node + " allowed=0.." + (members.size() - 1)
                    + " members=" + text(members));
        }
        checkPorts(members);
        if (logLength < MIN_LOG_LENGTH) {
            throw new IllegalArgumentException("log too short: logLength=" + logLength + " least=" + MIN_LOG_LENGTH);
        }
    }

    private static void checkCount(List<ClusterMember> members) {
        if (members.size() < MemberList.MIN_SIZE || members.size() > MAX_MEMBERS || members.size() % 2 == 0) {
            throw new IllegalArgumentException(
                    "a cluster has 3, 5 or 7 members: count=" + members.size() + " members=" + text(members));
        }
    }

    /**
     * Reads and validates the target of a change. Its hosts become part of Aeron's channels, so they must have no
     * separators.
     */
    static MemberList target(String text) {
        List<ClusterMember> members = members(text);
        checkCount(members);
        checkPorts(members);
        for (ClusterMember member : members) {
            if (!HOST.matcher(member.host()).matches()) {
                throw unreadable(member.endpoints().text(), text);
            }
        }
        return list(members);
    }

    static MemberList list(List<ClusterMember> members) {
        return new MemberList(members.stream().map(ClusterMember::endpoints).toList());
    }

    private static void checkPorts(List<ClusterMember> members) {
        Set<String> taken = new HashSet<>();
        for (ClusterMember member : members) {
            for (int i = 0; i < ClusterMember.PORTS; i++) {
                if (!taken.add(member.host() + ":" + (member.port() + i))) {
                    throw new IllegalArgumentException("members share a port, each takes " + ClusterMember.PORTS
                            + " in a row: port=" + (member.port() + i) + " members=" + text(members));
                }
            }
        }
    }

    /**
     * Reads members.
     *
     * @param text such as {@code host0:7670,host1:7670,host2:7670}
     */
    public static List<ClusterMember> members(String text) {
        List<ClusterMember> members = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            String member = part.strip();
            int colon = member.lastIndexOf(':');
            try {
                int port = Integer.parseInt(member.substring(colon + 1));
                if (colon < 1 || port < 1 || port + ClusterMember.PORTS - 1 > LAST_PORT) {
                    throw unreadable(member, text);
                }
                members.add(new ClusterMember(member.substring(0, colon), port));
            } catch (NumberFormatException e) {
                throw (IllegalArgumentException) unreadable(member, text).initCause(e);
            }
        }
        return members;
    }

    private static IllegalArgumentException unreadable(String member, String text) {
        return new IllegalArgumentException("member is not HOST:PORT: member=" + member + " members=" + text
                + " example=host0:7670,host1:7670,host2:7670");
    }

    private static String text(List<ClusterMember> members) {
        return members.stream().map(member -> member.endpoints().text()).collect(Collectors.joining(","));
    }

    NodeSettings forNode() {
        return new NodeSettings(
                node,
                new MembershipStore(list(members), directory),
                directory,
                logLength,
                heartbeatTimeoutMs,
                network.mtu(),
                network.sourcePorts(),
                network.tls(),
                network.tls() != null && network.isTlsRequired(),
                preferredLeaders.nodes(),
                preferredLeaders.delayMs(),
                network.bindAddress(),
                new HostAddressCache());
    }
}
