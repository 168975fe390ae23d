package io.epona.cluster;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.peer.PeerConnection;

/**
 * The address of a node's cluster ports.
 *
 * @param port the first of {@link #PORTS} consecutive ports
 */
public record ClusterMember(String host, int port) {
    /** How many ports a node takes, all for UDP; the first one for TCP as well. */
    public static final int PORTS = MemberEndpoints.PORTS;

    /**
     * Whether a node responds on the TCP port within 1.5 s. A frozen one does not, although its system accepts
     * connections.
     */
    public boolean responds() {
        return PeerConnection.format(endpoints()).isPresent();
    }

    MemberEndpoints endpoints() {
        return new MemberEndpoints(host, port);
    }
}
