package io.epona.cluster.base;

import io.epona.protocol.tls.TlsFiles;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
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
        boolean isTlsRequired) {
    public static final int LOG_TERM_LENGTH = 16 << 20;
    public static final int SOCKET_BUFFER_LENGTH = 2 << 20;

    /** The limit for all streams but the log, whose term buffers are too short for more. */
    public static final int MAX_CONTROL_MTU = 8_192;

    /** Fits a loopback interface of 64 KiB, as Linux has it, with encryption and IPv6. */
    public static final int MAX_LOG_MTU = 65_408;

    private static final int NETWORK_MTU = 1_408;
    private static final int LARGE_INTERFACE_MTU = 65_536;
    private static final int MAX_LOG_FILE_LENGTH = 64 << 20;
    private static final int LOG_FILES = 8;

    /** The disk must have room for this many Raft log files, or Aeron might fail in the middle of one. */
    private static final int RESERVE_FILES = 4;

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

    /** A power of two, and no shorter than a term buffer. */
    public int logFileLength() {
        return (int)
                Math.max(LOG_TERM_LENGTH, Math.min(MAX_LOG_FILE_LENGTH, Long.highestOneBit(logLength) / LOG_FILES));
    }

    /** With less free space a node's disk counts as full. */
    public long diskReserve() {
        return (long) RESERVE_FILES * logFileLength();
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
