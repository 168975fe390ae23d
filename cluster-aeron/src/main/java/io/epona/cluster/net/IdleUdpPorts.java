package io.epona.cluster.net;

import io.epona.cluster.base.MemberEndpoints;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.HashSet;
import java.util.Set;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Echoes probes on those of a running node's ports that Aeron does not hold, since it opens three of them only for a
 * role or a catch-up. The sockets are in no selector, so that a stream that nobody has joined wakes no thread. Confined
 * to the Raft thread.
 */
final class IdleUdpPorts implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(IdleUdpPorts.class);
    private static final int MAX_DATAGRAMS_PER_POLL = 256;

    private final InetAddress host;
    private final int firstPort;
    private final DatagramChannel[] channels = new DatagramChannel[MemberEndpoints.PORTS];
    private final Set<Integer> aeronPorts = new HashSet<>();
    private final ByteBuffer received = ByteBuffer.allocate(UdpReachabilityProbe.MIN_LENGTH);

    private boolean hasAeronStarted;

    IdleUdpPorts(InetAddress host, int firstPort) {
        this.host = host;
        this.firstPort = firstPort;
    }

    /** Frees a port that Aeron is about to bind. */
    void onTaken(int port) {
        int index = port - firstPort;
        if (index >= 0 && index < channels.length) {
            hasAeronStarted = true;
            aeronPorts.add(port);
            close(index);
        }
    }

    void onReleased(int port) {
        aeronPorts.remove(port);
    }

    /** Binds the ports that are free, and echoes the probes that have arrived. */
    void poll() {
        for (int index = 0; hasAeronStarted && index < channels.length; index++) {
            try {
                if (!aeronPorts.contains(firstPort + index)) {
                    echo(open(index));
                }
            } catch (IOException e) {
                // A socket that Aeron has closed keeps its port until the next select.
                LOGGER.debug("UDP port does not echo yet: port={} cause={}", firstPort + index, e.toString());
                close(index);
            }
        }
    }

    private DatagramChannel open(int index) throws IOException {
        if (channels[index] == null) {
            channels[index] = DatagramChannel.open();
            channels[index].bind(new InetSocketAddress(host, firstPort + index));
            channels[index].configureBlocking(false);
        }
        return channels[index];
    }

    private void echo(DatagramChannel channel) throws IOException {
        for (int count = 0; count < MAX_DATAGRAMS_PER_POLL; count++) {
            InetSocketAddress from = (InetSocketAddress) channel.receive(received.clear());
            if (from == null) {
                return;
            }
            UdpReachabilityProbe.echo(channel, received, from);
        }
    }

    private void close(int index) {
        CloseHelper.quietClose(channels[index]);
        channels[index] = null;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(channels);
    }
}
