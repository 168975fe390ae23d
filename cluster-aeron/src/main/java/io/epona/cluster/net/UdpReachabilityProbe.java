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
import java.util.Arrays;

/**
 * Finds out whether datagrams of some length reach a port of another node. A probe is a fixed text and padding. A node
 * answers it with a short echo, and its system rejects it on a closed port.
 */
public final class UdpReachabilityProbe {
    /** The length of a probe without padding. */
    public static final int MIN_LENGTH = 16;

    private static final byte[] PROBE = "EPONA-UDP-PROBE?".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ECHO = "EPONA-UDP-PROBE!".getBytes(StandardCharsets.US_ASCII);
    private static final int ATTEMPTS = 3;
    private static final int TIMEOUT_MS = 200;

    private UdpReachabilityProbe() {}

    /** Whether anything comes back; blocks for up to 600 ms. */
    public static boolean reaches(InetSocketAddress address, int length) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            return isEchoed(socket, address, length);
        } catch (PortUnreachableException _) {
            return true;
        }
    }

    /** Like {@link #reaches}, but throws if the probe is rejected, which a firewall may do as well as a closed port. */
    static boolean isEchoed(DatagramSocket socket, InetSocketAddress address, int length) throws IOException {
        socket.connect(address);
        socket.setSoTimeout(TIMEOUT_MS);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                socket.send(new DatagramPacket(Arrays.copyOf(PROBE, length), length));
                socket.receive(new DatagramPacket(new byte[ECHO.length], ECHO.length));
                return true;
            } catch (SocketTimeoutException _) {
                // Datagrams get lost, so one silence proves nothing.
            }
        }
        return false;
    }

    static ByteBuffer probe(int length) {
        return ByteBuffer.wrap(Arrays.copyOf(PROBE, length));
    }

    /** Whether a datagram that was just received is a probe. */
    static boolean isProbe(ByteBuffer received) {
        return startsWith(received, PROBE);
    }

    /** Whether a datagram that was just received is an echo. */
    static boolean isEcho(ByteBuffer received) {
        return startsWith(received, ECHO);
    }

    /**
     * Echoes a datagram that was just received if it is a probe. The echo is no probe, so two nodes cannot be made to
     * loop.
     */
    static boolean echo(DatagramChannel channel, ByteBuffer received, InetSocketAddress from) {
        boolean isProbe = isProbe(received);
        if (isProbe) {
            sendEcho(channel, from);
        }
        return isProbe;
    }

    static void sendEcho(DatagramChannel channel, InetSocketAddress to) {
        try {
            channel.send(ByteBuffer.wrap(ECHO), to);
        } catch (IOException _) {
            // The prober then reports the port as unreachable.
        }
    }

    /** Every datagram passes here, so it allocates nothing. */
    private static boolean startsWith(ByteBuffer received, byte[] text) {
        for (int i = 0; i < text.length; i++) {
            if (i == received.position() || received.get(i) != text[i]) {
                return false;
            }
        }
        return true;
    }
}
