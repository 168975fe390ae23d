package io.epona.harness;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Loopback ports, free for TCP and UDP, that stay free while they are closed: for a broker that restarts on its port,
 * and for an address that must refuse connections. Port 0 will not do for these, since the system hands a closed port
 * to whoever asks next, even to the client that is reconnecting to it.
 *
 * <p>Each JVM owns one block below the ephemeral range, and holds the block's first port open as a lock. Thread-safe.
 */
public final class Ports {
    private static final int FIRST = 10_000;
    private static final int LIMIT = 32_000;
    private static final int BLOCK_SIZE = 500;
    private static final int BLOCK_COUNT = (LIMIT - FIRST) / BLOCK_SIZE;

    private static final ServerSocket LOCK = lockBlock();
    private static final AtomicInteger COUNT = new AtomicInteger();

    private Ports() {}

    /** A free port. It is returned again only after all others of the block. */
    public static int next() {
        return nextRange(1);
    }

    /**
     * Finds consecutive free ports.
     *
     * @return the first of them
     * @throws IllegalStateException if the block has no such range
     */
    public static synchronized int nextRange(int count) {
        int freeCount = 0;
        for (int attempt = 0; attempt < BLOCK_SIZE + count; attempt++) {
            // The lock is never free, so no range wraps around the end of the block.
            int port = LOCK.getLocalPort() + COUNT.incrementAndGet() % BLOCK_SIZE;
            freeCount = isFree(port) ? freeCount + 1 : 0;
            if (freeCount == count) {
                return port - count + 1;
            }
        }
        throw new IllegalStateException(
                "no free ports: count=" + count + " first=" + LOCK.getLocalPort() + " blockSize=" + BLOCK_SIZE);
    }

    /**
     * The search starts at a block that depends on the pid, so that successive JVMs seldom reuse each other's ports.
     */
    private static ServerSocket lockBlock() {
        long pid = ProcessHandle.current().pid();
        IOException failure = null;
        for (int i = 0; i < BLOCK_COUNT; i++) {
            try {
                return listen(FIRST + (int) ((pid + i) % BLOCK_COUNT) * BLOCK_SIZE);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw new IllegalStateException("no free block of ports: first=" + FIRST + " limit=" + LIMIT, failure);
    }

    private static boolean isFree(int port) {
        try (ServerSocket tcp = listen(port);
                DatagramSocket udp = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
            return tcp.isBound() && udp.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
