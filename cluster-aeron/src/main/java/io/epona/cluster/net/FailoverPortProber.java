package io.epona.cluster.net;

import io.aeron.driver.media.PortManager;
import io.epona.cluster.base.MemberEndpoints;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the four ports of each peer beside the one for consensus. Most of these paths carry nothing until a failover
 * or a catch-up needs them. Confined to the Raft thread.
 */
final class FailoverPortProber implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(FailoverPortProber.class);
    private static final long ECHO_LIFETIME_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_DATAGRAMS_PER_POLL = 256;

    private final PortManager sourcePorts;
    private final NanoClock clock;
    private final Map<MemberEndpoints, List<Port>> byPeer = new HashMap<>();
    private final ByteBuffer received = ByteBuffer.allocate(UdpReachabilityProbe.MIN_LENGTH);

    /** Null until the first probe. */
    private DatagramChannel channel;

    private static final class Port {
        private final int number;
        private InetSocketAddress address;
        private long sentNs;

        /** When the last probe before the last echo was sent. */
        private OptionalLong echoNs = OptionalLong.empty();

        Port(int number) {
            this.number = number;
        }
    }

    /** @param sourcePorts those of Aeron, so that the probes meet the same firewall rules */
    FailoverPortProber(PortManager sourcePorts, NanoClock clock) {
        this.sourcePorts = sourcePorts;
        this.clock = clock;
    }

    /** Probes each port whose last echo has expired. */
    void probe(MemberEndpoints peer, InetAddress host, int length) {
        long nowNs = clock.nanoTime();
        for (Port port : portsOf(peer)) {
            if (port.echoNs.isEmpty() || nowNs - port.echoNs.getAsLong() >= ECHO_LIFETIME_NS) {
                port.address = new InetSocketAddress(host, port.number);
                port.sentNs = nowNs;
                try {
                    open().send(UdpReachabilityProbe.probe(length), port.address);
                } catch (IOException | UnsupportedAddressTypeException e) {
                    LOGGER.debug("probe is not sent: to={} cause={}", port.address, e.toString());
                }
            }
        }
    }

    /** The oldest among the last echoes of a peer's ports; empty until each has echoed. */
    OptionalLong echoNs(MemberEndpoints peer) {
        List<Port> ports = portsOf(peer);
        if (ports.stream().anyMatch(port -> port.echoNs.isEmpty())) {
            return OptionalLong.empty();
        }
        return ports.stream()
                .mapToLong(port -> port.echoNs.getAsLong())
                .reduce((one, other) -> one - other < 0 ? one : other);
    }

    /** Forgets all other peers, so that a machine that is added again needs new proof. */
    void retain(Collection<MemberEndpoints> peers) {
        byPeer.keySet().retainAll(peers);
    }

    private List<Port> portsOf(MemberEndpoints peer) {
        return byPeer.computeIfAbsent(
                peer, _ -> peer.failoverPorts().mapToObj(Port::new).toList());
    }

    private DatagramChannel open() throws IOException {
        if (channel == null) {
            InetSocketAddress source = sourcePorts.getManagedPort(null, new InetSocketAddress(0));
            try {
                channel = DatagramChannel.open();
                channel.bind(source).configureBlocking(false);
            } catch (IOException e) {
                close();
                sourcePorts.freeManagedPort(source);
                throw e;
            }
        }
        return channel;
    }

    /** Reads the echoes that have arrived. */
    void poll() {
        try {
            for (int count = 0; channel != null && count < MAX_DATAGRAMS_PER_POLL; count++) {
                SocketAddress from = channel.receive(received.clear());
                if (from == null) {
                    return;
                } else if (UdpReachabilityProbe.isEcho(received)) {
                    onEcho(from);
                }
            }
        } catch (IOException e) {
            LOGGER.debug("echoes cannot be read: cause={}", e.toString());
        }
    }

    private void onEcho(SocketAddress from) {
        for (List<Port> ports : byPeer.values()) {
            for (Port port : ports) {
                if (from.equals(port.address)) {
                    port.echoNs = OptionalLong.of(port.sentNs);
                }
            }
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(channel);
        channel = null;
    }
}
