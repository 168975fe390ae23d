package io.epona.cluster.base;

import io.aeron.CommonContext;
import io.epona.protocol.transport.HostAddressCache;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The endpoints of a member, one for each of its ports.
 *
 * @param port the first of {@link #PORTS} consecutive ports
 */
public record MemberEndpoints(String host, int port) {
    public static final int PORTS = 5;

    private static final int CONSENSUS = 1;
    private static final int LOG = 2;
    private static final int CATCH_UP = 3;
    private static final int ARCHIVE = 4;

    /** The member with this {@code HOST:PORT} for consensus, as Aeron reports it. */
    public static MemberEndpoints ofConsensusEndpoint(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return new MemberEndpoints(
                endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)) - CONSENSUS);
    }

    /** Returns {@code HOST:PORT}, as it is written in {@code cluster.members}. */
    public String text() {
        return host + ":" + port;
    }

    /**
     * Returns this member's entry in Aeron's member list. Its first endpoint is unused, but must not change, because
     * nodes of all releases compare this text.
     */
    String describe(int number) {
        return number + ",localhost:" + port + "," + consensus() + "," + endpoint(LOG) + "," + endpoint(CATCH_UP) + ","
                + archive();
    }

    /** Whether a {@code HOST:PORT} is one of this member's. */
    public boolean hasEndpoint(String endpoint) {
        return IntStream.range(0, PORTS).mapToObj(this::endpoint).anyMatch(endpoint::equals);
    }

    /** Whether the host leads to loopback on this machine. Blocks only for a name that has never been resolved. */
    public boolean isLoopback(HostAddressCache names) {
        try {
            List<InetAddress> known = names.lastKnown(host);
            return (known.isEmpty() ? names.resolve(host) : known).getFirst().isLoopbackAddress();
        } catch (UnknownHostException _) {
            return false;
        }
    }

    public String consensus() {
        return endpoint(CONSENSUS);
    }

    public int consensusPort() {
        return port + CONSENSUS;
    }

    /** The port on which a follower receives the live log. */
    public int logPort() {
        return port + LOG;
    }

    /** All ports but that for consensus. A failover or a catch-up may need any of them. */
    public IntStream failoverPorts() {
        return IntStream.range(port, port + PORTS).filter(each -> each != consensusPort());
    }

    public String archive() {
        return endpoint(ARCHIVE);
    }

    /** Whether the two are known by their addresses alone to be on one machine. May resolve both names. */
    public boolean sharesMachineWith(MemberEndpoints other, HostAddressCache names) {
        return host.equals(other.host) || isLoopback(names) && other.isLoopback(names);
    }

    /** Contains Aeron's shared memory. The name is the same after a crash, so that a start replaces what was left. */
    public String aeronDirectory() {
        return CommonContext.getAeronDirectoryName() + "-epona-" + host.replaceAll("[^A-Za-z0-9.-]", "_") + "-" + port;
    }

    private String endpoint(int offset) {
        return host + ":" + (port + offset);
    }
}
