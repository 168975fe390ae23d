package io.epona.jms.link;

import io.epona.protocol.EponaUri.Host;
import java.net.InetSocketAddress;

/**
 * A broker that has said that it leads a term of a cluster.
 *
 * @param host of the URI, whose name has led to the address
 * @param clusterId never 0
 */
record Leader(Host host, InetSocketAddress address, long clusterId, long term) {
    /** Whether this one was elected after the other, in the same cluster. */
    boolean succeeds(Leader other) {
        return clusterId == other.clusterId && term > other.term;
    }
}
