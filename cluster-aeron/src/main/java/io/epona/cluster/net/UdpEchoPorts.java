package io.epona.cluster.net;

import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.protocol.transport.HostAddressCache;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Echoes probes on all UDP ports of a machine that does not run Aeron yet, and probes those of others. For one thread.
 */
public final class UdpEchoPorts implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(UdpEchoPorts.class);

    private final List<MemberEndpoints> others;
    private final HostAddressCache names;
    private final ClusterUdpSourcePorts sourcePorts;
    private final int datagramLength;
    private final List<DatagramChannel> channels = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /** Binds the ports. The probes have the source ports and the length that Aeron's datagrams will have. */
    UdpEchoPorts(NodeSettings settings, InetAddress bindAddress, int datagramLength) throws IOException {
        MemberEndpoints own = settings.own();
        others = List.copyOf(settings.peers(settings.membership().current()).values());
        names = settings.names();
        sourcePorts = ClusterUdpSourcePorts.parse(settings.sourcePorts());
        this.datagramLength = datagramLength;
        for (int port = own.port(); port < own.port() + MemberEndpoints.PORTS; port++) {
            try {
                listen(new InetSocketAddress(bindAddress, port));
            } catch (IOException e) {
                close();
                throw new IOException("cannot open a UDP port: port=" + port + " cause=" + e.getMessage(), e);
            }
        }
    }

    private void listen(InetSocketAddress address) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        channels.add(channel);
        channel.bind(address);
        Thread thread = ClusterNodeThreads.daemon("epona-udp-echo", () -> echo(channel));
        threads.add(thread);
        thread.start();
    }

    private static void echo(DatagramChannel channel) {
        ByteBuffer received = ByteBuffer.allocate(UdpReachabilityProbe.MIN_LENGTH);
        try {
            while (channel.isOpen()) {
                InetSocketAddress from = (InetSocketAddress) channel.receive(received.clear());
                UdpReachabilityProbe.echo(channel, received, from);
            }
        } catch (IOException e) {
            LOGGER.debug("UDP port no longer echoes: cause={}", e.toString());
        }
    }

    /** Blocks while it probes each port of the other members, and throws for the first that sends no echo. */
    public void requireEchoes() throws IOException {
        for (MemberEndpoints member : others) {
            for (int port = member.port(); port < member.port() + MemberEndpoints.PORTS; port++) {
                try (DatagramSocket socket = openSource()) {
                    InetSocketAddress address =
                            new InetSocketAddress(names.resolve(member.host()).getFirst(), port);
                    if (!UdpReachabilityProbe.isEchoed(socket, address, datagramLength)) {
                        throw new SocketTimeoutException("no echo");
                    }
                } catch (IOException e) {
                    throw new IOException(
                            "cannot reach a UDP port; check the firewall and the MTU: to=" + member.host() + ":" + port
                                    + " length=" + datagramLength + " cause="
                                    + Objects.requireNonNullElse(e.getMessage(), "rejected"),
                            e);
                }
            }
        }
    }

    private DatagramSocket openSource() throws IOException {
        for (int port = sourcePorts.first(); port < sourcePorts.last(); port++) {
            try {
                return new DatagramSocket(port);
            } catch (BindException _) {
                LOGGER.debug("source port is in use: port={}", port);
            }
        }
        return new DatagramSocket(sourcePorts.last());
    }

    /** Returns when the ports are free. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(channels);
        threads.forEach(ClusterNodeThreads::join);
    }
}
