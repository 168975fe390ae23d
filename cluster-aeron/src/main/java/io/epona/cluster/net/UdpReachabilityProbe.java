package io.epona.cluster.net;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;

/** Finds out whether datagrams reach a port of another node. A node echoes the probe, and its system rejects it on a closed port. */
public final class UdpReachabilityProbe {
    private static final byte[] PROBE = "EPONA-UDP-PROBE?".getBytes(StandardCharsets.US_ASCII);
    private static final byte ECHO_MARK = '!';
    private static final int ATTEMPTS = 3;
    private static final int TIMEOUT_MS = 200;

    private UdpReachabilityProbe() {}

    /** Whether anything comes back; blocks for up to 600 ms. */
    public static boolean reaches(InetSocketAddress address) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(address);
            socket.setSoTimeout(TIMEOUT_MS);
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                try {
                    socket.send(new DatagramPacket(PROBE, PROBE.length));
                    socket.receive(new DatagramPacket(new byte[PROBE.length], PROBE.length));
                    return true;
                } catch (SocketTimeoutException e) {
                    // Datagrams get lost, so one silence proves nothing.
                }
            }
            return false;
        } catch (PortUnreachableException e) {
            return true;
        }
    }

    /** Echoes a datagram that was just received if it is a probe. The echo is no probe, so two nodes cannot be made to loop. */
    static boolean echo(DatagramChannel channel, ByteBuffer received, InetSocketAddress from) {
        if (received.position() != PROBE.length
                || !received.slice(0, PROBE.length).equals(ByteBuffer.wrap(PROBE))) {
            return false;
        }
        try {
            channel.send(ByteBuffer.wrap(PROBE.clone()).put(PROBE.length - 1, ECHO_MARK), from);
        } catch (IOException e) {
            // The prober then reports the port as unreachable.
        }
        return true;
    }
}
