package io.epona.cluster.base;

import io.epona.protocol.tls.TlsFiles;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A node's {@code ClusterSettings} after their validation, and the values that follow from them.
 *
 * @param configuredMtu 0 for the default
 * @param tls null for no encryption
 * @param isTlsRequired false without certificates
 */
public record NodeSettings(
        int node,
        List<MemberEndpoints> members,
        Path directory,
        long logLength,
        int heartbeatTimeoutMs,
        int configuredMtu,
        String sourcePorts,
        TlsFiles tls,
        boolean isTlsRequired,
        Set<Integer> preferredLeaders,
        int handoverDelayMs) {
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
                members,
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
        return members.get(node);
    }

    public MemberList memberList() {
        return new MemberList(members);
    }

    public int quorum() {
        return memberList().quorum();
    }

    public int mtu() {
        return mtu(configuredMtu, members);
    }

    /** The largest frame of a new Raft log of these members. Resolves their names. */
    public static int mtu(int configured, List<MemberEndpoints> members) {
        return configured != 0
                ? configured
                : members.stream().allMatch(MemberEndpoints::isLoopback) ? loopbackMtu() : NETWORK_MTU;
    }

    private static int loopbackMtu() {
        try {
            NetworkInterface loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress());
            return loopback != null && loopback.getMTU() >= LARGE_INTERFACE_MTU ? MAX_LOG_MTU : MAX_CONTROL_MTU;
        } catch (SocketException e) {
            return MAX_CONTROL_MTU;
        }
    }

    /** Whether a Raft log has frames that only loopback carries whole, though the members are on a network now. */
    public boolean isLogMovedOffLoopback(int logMtu) {
        return logMtu > MAX_CONTROL_MTU && !isOnOneMachine();
    }

    /** Whether the nodes reach each other without a network. */
    public boolean isOnOneMachine() {
        return members.stream().allMatch(MemberEndpoints::isLoopback);
    }

    /** The form that Aeron reads. */
    public String describe() {
        return IntStream.range(0, members.size())
                .mapToObj(number -> members.get(number).describe(number))
                .collect(Collectors.joining("|"));
    }
}
