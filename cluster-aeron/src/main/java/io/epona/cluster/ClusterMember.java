package io.epona.cluster;

import io.epona.cluster.base.MemberEndpoints;

/**
 * The address of a node's cluster ports.
 *
 * @param port the first of {@link #PORTS} consecutive ports
 */
public record ClusterMember(String host, int port) {
    /** How many ports a node takes, all for UDP; the first one for TCP as well. */
    public static final int PORTS = MemberEndpoints.PORTS;

    MemberEndpoints endpoints() {
        return new MemberEndpoints(host, port);
    }
}
