package io.epona.demo;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Finds a port for a broker that is to be killed and started again on it. The port is below the range from which systems
 * take the local ports of outgoing connections: a client that tries to reconnect to a port of that range can be given
 * this very port as its own, and then holds it against the broker.
 */
public final class FreePortFinder {
    private static final int FIRST = 20_000;
    private static final int LIMIT = 32_000;
    private static final int ATTEMPT_LIMIT = 1_000;

    private FreePortFinder() {}

    /** @throws IOException if no port is free */
    public static int find() throws IOException {
        RandomGenerator random = RandomGenerator.getDefault();
        for (int attempt = 0; attempt < ATTEMPT_LIMIT; attempt++) {
            int port = random.nextInt(FIRST, LIMIT);
            if (isFree(port)) {
                return port;
            }
        }
        throw new IOException("no free port found: first=" + FIRST + " limit=" + LIMIT + " attempts=" + ATTEMPT_LIMIT);
    }

    /**
     * Finds ports in a row, also for datagrams.
     *
     * @return the first of them
     */
    public static int findConsecutive(int count) throws IOException {
        for (int attempt = 0; attempt < ATTEMPT_LIMIT; attempt++) {
            int first = find();
            if (IntStream.range(first, first + count).allMatch(port -> isFree(port) && isFreeForDatagrams(port))) {
                return first;
            }
        }
        throw new IOException("no free ports found: count=" + count + " attempts=" + ATTEMPT_LIMIT);
    }

    private static boolean isFreeForDatagrams(int port) {
        try (DatagramSocket socket = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
