package io.epona.system.proxy;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Relays one socket, and withholds the broker's bytes until the client is silent. Each time that it passes some on is a
 * round trip.
 */
public final class RoundTripCounter implements AutoCloseable {
    private static final int SILENCE_MS = 50;

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final AtomicInteger count = new AtomicInteger();
    private final FutureTask<Void> relay;

    public RoundTripCounter(int brokerPort) throws IOException {
        relay = new FutureTask<>(() -> relay(brokerPort));
        new Thread(relay, "round-trip-counter").start();
    }

    public int port() {
        return server.getLocalPort();
    }

    /** A pause of the client or the broker can only raise it. */
    public int count() {
        return count.get();
    }

    private Void relay(int brokerPort) throws IOException {
        try (Socket client = server.accept();
                Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort)) {
            client.setSoTimeout(SILENCE_MS);
            client.setTcpNoDelay(true);
            broker.setTcpNoDelay(true);
            while (passRequests(client, broker)) {
                byte[] responses = broker.getInputStream()
                        .readNBytes(broker.getInputStream().available());
                count.addAndGet(Integer.signum(responses.length));
                client.getOutputStream().write(responses);
            }
        }
        return null;
    }

    /** Returns false if the client has closed its socket. */
    private static boolean passRequests(Socket client, Socket broker) throws IOException {
        try {
            client.getInputStream().transferTo(broker.getOutputStream());
            return false;
        } catch (SocketTimeoutException _) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        assertDoesNotThrow(() -> relay.get(1, TimeUnit.MINUTES));
    }
}
