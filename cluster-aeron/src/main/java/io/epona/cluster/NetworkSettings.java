package io.epona.cluster;

import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.net.ClusterDatagramCipher;
import io.epona.cluster.net.ClusterUdpSourcePorts;
import io.epona.cluster.net.NodeBinding;
import io.epona.protocol.tls.TlsFiles;
import io.epona.protocol.transport.HostAddressCache;
import java.util.List;
import java.util.regex.Pattern;

/**
 * How the nodes of a cluster talk to each other.
 *
 * @param mtu the largest frame of a new Raft log, in bytes; 0 for 1408, or up to 65408 if all members are on loopback
 * @param sourcePorts such as {@code 7680-7711}; empty lets the system choose
 * @param tls the node's certificate and the authorities of the others; null for no encryption
 * @param isTlsRequired false declares that the network is trusted: a node with certificates then also accepts
 *     unencrypted traffic, and one without them may have users
 * @param bindAddress the host name or address on which the node opens its cluster ports, such as {@code 0.0.0.0}; empty
 *     for that of its member name, or for all addresses if TLS is required and others could not reach the node there
 */
public record NetworkSettings(int mtu, String sourcePorts, TlsFiles tls, boolean isTlsRequired, String bindAddress) {
    /** Empty, a name, an IPv4 address, or an IPv6 address, which has at least two colons. */
    private static final Pattern BIND_ADDRESS = Pattern.compile("[\\w.-]*|\\[?\\p{XDigit}*:\\p{XDigit}*:[\\w:.%-]*]?");

    /** No encryption, and whatever suits the network. */
    public static final NetworkSettings DEFAULT = new NetworkSettings(0, "", null, true);

    /** The recommended minimum for the kernel's limits on socket buffers, in bytes. */
    public static final int SOCKET_BUFFER_LENGTH = NodeSettings.SOCKET_BUFFER_LENGTH;

    private static final int MIN_MTU = 512;
    private static final int MAX_MTU = 8_192;
    private static final int FRAME_ALIGNMENT = 32;

    /** With the default bind address. */
    public NetworkSettings(int mtu, String sourcePorts, TlsFiles tls, boolean isTlsRequired) {
        this(mtu, sourcePorts, tls, isTlsRequired, "");
    }

    /** Validates the whole. */
    public NetworkSettings {
        if (mtu != 0 && (mtu < MIN_MTU || mtu > MAX_MTU || mtu % FRAME_ALIGNMENT != 0)) {
            throw new IllegalArgumentException("value not allowed: cluster.mtu=" + mtu + " allowed=0, or a multiple of "
                    + FRAME_ALIGNMENT + " from " + MIN_MTU + " to " + MAX_MTU);
        } else if (tls != null && (tls.certificate() == null || tls.trust() == null)) {
            throw new IllegalArgumentException(
                    "TLS between nodes needs both cluster.tls.certificate and cluster.tls.trust");
        } else if (!BIND_ADDRESS.matcher(bindAddress).matches()) {
            throw new IllegalArgumentException("value not allowed: cluster.bindAddress=" + bindAddress
                    + " allowed=a host name or address without a port");
        }
        ClusterUdpSourcePorts.parse(sourcePorts);
    }

    /**
     * Checks that these settings suit a broker whose clients need credentials. Any node that joins gets all messages.
     *
     * @throws IllegalArgumentException if the node has no certificate, and the network is not declared as trusted
     */
    public void requireTlsOrTrustedNetwork() {
        if (tls == null && isTlsRequired) {
            throw new IllegalArgumentException("clients need credentials, but whoever reaches the cluster ports could"
                    + " read and change all messages: set cluster.tls.certificate and cluster.tls.trust, or"
                    + " cluster.tls.required=false if the network is trusted");
        }
    }

    /** The largest frame of a new Raft log of these members. */
    public int mtuFor(List<ClusterMember> members) {
        return NodeSettings.mtu(
                mtu, members.stream().map(ClusterMember::endpoints).toList());
    }

    /** Where this member would listen if it started on this machine now. Blocks while it resolves names. */
    public NodeBinding bindingFor(ClusterMember own, List<ClusterMember> members) {
        return NodeBinding.of(
                bindAddress,
                own.endpoints(),
                members.stream().map(ClusterMember::endpoints).toList(),
                tls != null && isTlsRequired,
                new HostAddressCache());
    }

    /** The length of the datagram that carries such a frame. */
    public int datagramLength(int frameLength) {
        return frameLength + (tls == null ? 0 : ClusterDatagramCipher.OVERHEAD);
    }
}
