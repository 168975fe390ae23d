package io.epona.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.stream.IntStream;

/**
 * The address of a node's cluster ports.
 *
 * @param port the first of {@link #PORTS} consecutive ports
 */
public record ClusterMember(String host, int port) {
    /** How many ports a node takes, all for UDP; the first one for TCP as well. */
    public static final int PORTS = 5;

    private static final int CONSENSUS = 1;
    private static final int LOG = 2;
    private static final int CATCH_UP = 3;
    private static final int ARCHIVE = 4;

    /** The member with this {@code HOST:PORT} for consensus, as Aeron reports it. */
    static ClusterMember ofConsensusEndpoint(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return new ClusterMember(
                endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)) - CONSENSUS);
    }

    /** As it is configured. */
    String text() {
        return host + ":" + port;
    }

    /** How Aeron names the node. The first endpoint is unused, but nodes of all releases compare this text. */
    String describe(int number) {
        return number + ",localhost:" + port + "," + consensus() + "," + endpoint(LOG) + "," + endpoint(CATCH_UP) + ","
                + archive();
    }

    /** Whether a {@code HOST:PORT} is one of this member's. */
    boolean hasEndpoint(String endpoint) {
        return IntStream.range(0, PORTS).mapToObj(this::endpoint).anyMatch(endpoint::equals);
    }

    boolean isLoopback() {
        InetAddress address = new InetSocketAddress(host, port).getAddress();
        return address != null && address.isLoopbackAddress();
    }

    String consensus() {
        return endpoint(CONSENSUS);
    }

    String archive() {
        return endpoint(ARCHIVE);
    }

    private String endpoint(int offset) {
        return host + ":" + (port + offset);
    }
}
