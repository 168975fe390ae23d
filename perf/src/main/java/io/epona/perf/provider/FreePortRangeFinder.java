package io.epona.perf.provider;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Finds ports that are free for both TCP and UDP. They are below the ephemeral range, because a client that polls a
 * port in that range can connect to itself.
 */
public final class FreePortRangeFinder {
    private static final int FIRST = 20_000;
    private static final int LIMIT = 32_000;
    private static final int ATTEMPT_LIMIT = 1_000;

    private FreePortRangeFinder() {}

    /**
     * Finds consecutive free ports.
     *
     * @return the first port
     * @throws IOException if none are found
     */
    public static int find(int count) throws IOException {
        RandomGenerator random = RandomGenerator.getDefault();
        for (int attempt = 0; attempt < ATTEMPT_LIMIT; attempt++) {
            int first = random.nextInt(FIRST, LIMIT);
            if (IntStream.range(first, first + count).allMatch(FreePortRangeFinder::isFree)) {
                return first;
            }
        }
        throw new IOException("no free port found: first=" + FIRST + " limit=" + LIMIT + " attempts=" + ATTEMPT_LIMIT);
    }

    private static boolean isFree(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (ServerSocket socket = new ServerSocket();
                DatagramSocket datagrams = new DatagramSocket(address)) {
            socket.bind(address);
            return datagrams.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
