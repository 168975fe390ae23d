package io.epona.perf.provider;

import io.epona.perf.machine.TimedWaitPrecision;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** An in-process TCP proxy between one client and the broker that simulates an outage or a long link. Thread-safe. */
public final class LoopbackProxy implements AutoCloseable {
    private static final int BACKLOG = 50;
    private static final int BUFFER_SIZE = 64 * 1024;

    /** Threads are reused, or starting them would dominate the time of a short connection. */
    private static final Executor THREADS = Executors.newCachedThreadPool(LoopbackProxy::newThread);

    private final ServerSocket server;
    private final InetSocketAddress broker;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong bytes = new AtomicLong();
    private volatile long delayNs;
    private volatile boolean isCut;

    /** A link that delays each direction by half of the round trip. */
    public static LoopbackProxy delaying(InetSocketAddress broker, long roundTripNs) throws IOException {
        return new LoopbackProxy(broker, roundTripNs / 2);
    }

    private LoopbackProxy(InetSocketAddress broker, long delayNs) throws IOException {
        this.delayNs = delayNs;
        this.broker = broker;
        server = new ServerSocket();
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
        start(this::accept);
    }

    /** Changes the delay of a proxy that was created with one, also for its open connections. */
    public void setRoundTripNs(long roundTripNs) {
        delayNs = roundTripNs / 2;
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Closes the client's connections, and closes new ones as soon as they arrive. */
    void cut() {
        isCut = true;
        open.forEach(LoopbackProxy::end);
    }

    /** Accepts connections again. */
    void restore() {
        isCut = false;
    }

    /** The bytes that it has forwarded in both directions. */
    long bytes() {
        return bytes.get();
    }

    private static void start(Runnable work) {
        THREADS.execute(work);
    }

    private static Thread newThread(Runnable work) {
        Runnable precise = () -> {
            TimedWaitPrecision.minimise();
            work.run();
        };
        Thread thread = new Thread(precise, "perf-detour");
        thread.setDaemon(true);
        return thread;
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                connect(server.accept());
            } catch (IOException _) {
                // Either the proxy is closed, which ends the loop, or the broker is down, which the client notices.
                continue;
            }
        }
    }

    private void connect(Socket client) throws IOException {
        Socket onward = new Socket();
        open.add(client);
        open.add(onward);
        try {
            onward.connect(broker);
            client.setTcpNoDelay(true);
            onward.setTcpNoDelay(true);
        } catch (IOException e) {
            forget(client, onward);
            throw e;
        }
        // Check after registering both sockets: a concurrent cut either closes them or is seen here.
        if (isCut) {
            forget(client, onward);
            return;
        }
        forward(client, onward);
        forward(onward, client);
    }

    private void forward(Socket from, Socket to) {
        if (delayNs == 0) {
            start(() -> pump(from, to));
            return;
        }
        DelayLine line = new DelayLine(() -> delayNs);
        start(() -> {
            try {
                line.fill(from.getInputStream());
            } catch (IOException _) {
                forget(from, to);
            }
        });
        start(() -> {
            try {
                line.drain(to.getOutputStream(), bytes::addAndGet);
            } catch (IOException | InterruptedException _) {
                // The connection was cut or one side closed it. Close the other side too.
            } finally {
                forget(from, to);
            }
        });
    }

    private void pump(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_SIZE];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                out.write(buffer, 0, length);
                bytes.addAndGet(length);
            }
        } catch (IOException _) {
            // The connection was cut or one side closed it. Close the other side too.
        } finally {
            forget(from, to);
        }
    }

    private void forget(Socket one, Socket other) {
        open.remove(one);
        open.remove(other);
        end(one);
        end(other);
    }

    private static void end(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        cut();
    }
}
