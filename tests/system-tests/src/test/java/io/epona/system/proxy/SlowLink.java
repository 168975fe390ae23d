package io.epona.system.proxy;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A proxy that limits the bandwidth of each socket, in each direction. Thread-safe. */
public final class SlowLink implements AutoCloseable {
    public static final long UNLIMITED = Long.MAX_VALUE;

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicLong carriedBytes = new AtomicLong();
    private final int brokerPort;
    private volatile long bytesPerSecond;

    public SlowLink(int brokerPort, long bytesPerSecond) throws IOException {
        this.brokerPort = brokerPort;
        this.bytesPerSecond = bytesPerSecond;
        start(this::accept, server);
    }

    private interface Work {
        void run() throws IOException;
    }

    /** Runs the work until a socket fails or ends, then closes its target. */
    private static void start(Work work, Closeable target) {
        Thread thread = new Thread(
                () -> {
                    try (target) {
                        work.run();
                    } catch (IOException _) {
                        // One side has closed.
                        return;
                    }
                },
                "slow-link");
        thread.setDaemon(true);
        thread.start();
    }

    public int port() {
        return server.getLocalPort();
    }

    public void setBytesPerSecond(long rate) {
        bytesPerSecond = rate;
    }

    /** How many sockets clients have opened so far. */
    public int socketCount() {
        return sockets.size() / 2;
    }

    /** In both directions. */
    public long carriedBytes() {
        return carriedBytes.get();
    }

    private void accept() throws IOException {
        while (!server.isClosed()) {
            Socket client = server.accept();
            Socket broker = new Socket();
            sockets.addAll(List.of(client, broker));
            client.setTcpNoDelay(true);
            broker.setTcpNoDelay(true);
            broker.setReceiveBufferSize(64 * 1024);
            broker.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), brokerPort));
            start(() -> carry(broker, client), client);
            start(() -> carry(client, broker), broker);
        }
    }

    private void carry(Socket from, Socket to) throws IOException {
        InputStream in = from.getInputStream();
        byte[] bytes = new byte[32 * 1024];
        for (int length = read(in, bytes); length > 0; length = read(in, bytes)) {
            to.getOutputStream().write(bytes, 0, length);
            carriedBytes.addAndGet(length);
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(length) / bytesPerSecond);
        }
    }

    /** Reads what the link carries in 10 ms at most. */
    private int read(InputStream in, byte[] bytes) throws IOException {
        return in.read(bytes, 0, (int) Math.min(bytes.length, bytesPerSecond / 100));
    }

    /** Closes the present sockets, and keeps accepting new ones. */
    public void dropSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() {
        try {
            server.close();
            dropSockets();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
