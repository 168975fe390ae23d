package io.epona.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Loopback ports that no other test JVM takes while they are closed: for a broker that restarts on its port, and for an address
 * that must refuse connections. Port 0 will not do for these, since the system hands a closed port to whoever asks next.
 *
 * <p>Each JVM owns one block below the ephemeral range, and holds the block's first port open as a lock. Thread-safe.
 */
public final class Ports {
    private static final int FIRST = 10_000;
    private static final int LIMIT = 20_000;
    private static final int BLOCK_SIZE = 500;

    private static final ServerSocket LOCK = lockBlock();
    private static final AtomicInteger COUNT = new AtomicInteger();

    private Ports() {}

    /** A free port. It is returned again only after all others of the block. */
    public static int next() {
        for (int attempt = 0; attempt < BLOCK_SIZE; attempt++) {
            int port = LOCK.getLocalPort() + COUNT.incrementAndGet() % BLOCK_SIZE;
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port: first=" + LOCK.getLocalPort() + " count=" + BLOCK_SIZE);
    }

    private static ServerSocket lockBlock() {
        for (int port = FIRST; port < LIMIT; port += BLOCK_SIZE) {
            Optional<ServerSocket> lock = bind(port);
            if (lock.isPresent()) {
                return lock.get();
            }
        }
        throw new IllegalStateException("no free block of ports: first=" + FIRST + " limit=" + LIMIT);
    }

    private static Optional<ServerSocket> bind(int port) {
        try {
            return Optional.of(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = bind(port).orElse(null)) {
            return socket != null;
        } catch (IOException e) {
            return false;
        }
    }
}
