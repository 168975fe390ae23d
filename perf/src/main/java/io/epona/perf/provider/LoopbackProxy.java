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
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * An in-process TCP proxy between one client and the broker that simulates an outage, or a slow or long link.
 * Thread-safe.
 */
public final class LoopbackProxy implements AutoCloseable {
    /** A proxy thread that is late by less than this catches up, so that its own overhead does not lower the rate. */
    private static final long CATCH_UP_NS = 1_000_000;

    private static final int BACKLOG = 50;

    /** Threads are reused, or starting them would dominate the time of a short connection. */
    private static final Executor THREADS = Executors.newCachedThreadPool(LoopbackProxy::newThread);

    private final ServerSocket server;
    private final InetSocketAddress broker;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong bytesToClient = new AtomicLong();
    private final AtomicLong bytesToBroker = new AtomicLong();
    private volatile long delayNs;
    private volatile boolean isCut;
    private volatile LinkSpeed speed;

    LoopbackProxy(InetSocketAddress broker, LinkSpeed speed) throws IOException {
        this(broker, speed, 0);
    }

    /** A link without a rate limit, which delays each direction by half of the round trip. */
    public static LoopbackProxy delaying(InetSocketAddress broker, long roundTripNs) throws IOException {
        return new LoopbackProxy(broker, LinkSpeed.UNLIMITED, roundTripNs / 2);
    }

    private LoopbackProxy(InetSocketAddress broker, LinkSpeed speed, long delayNs) throws IOException {
        this.delayNs = delayNs;
        this.broker = broker;
        this.speed = speed;
        server = new ServerSocket();
        if (speed.isLimited()) {
            // Accepted sockets inherit this; setting it later would not shrink the window that they have advertised.
            server.setReceiveBufferSize(speed.bufferSize());
        }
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

    long bytesToClient() {
        return bytesToClient.get();
    }

    long bytesToBroker() {
        return bytesToBroker.get();
    }

    void removeRateLimit() {
        speed = LinkSpeed.UNLIMITED;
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
            if (speed.isLimited()) {
                onward.setReceiveBufferSize(speed.bufferSize());
            }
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
        forward(client, onward, bytesToBroker::addAndGet);
        forward(onward, client, bytesToClient::addAndGet);
    }

    private void forward(Socket from, Socket to, IntConsumer onForwarded) {
        if (delayNs == 0) {
            start(() -> pump(from, to, onForwarded));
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
                line.drain(to.getOutputStream(), onForwarded);
            } catch (IOException | InterruptedException _) {
                // The connection was cut or one side closed it. Close the other side too.
            } finally {
                forget(from, to);
            }
        });
    }

    private void pump(Socket from, Socket to, IntConsumer onForwarded) {
        byte[] buffer = new byte[speed.chunkSize()];
        long dueNs = System.nanoTime();
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                if (speed.isLimited()) {
                    dueNs = awaitTransmission(dueNs, length);
                }
                out.write(buffer, 0, length);
                onForwarded.accept(length);
            }
        } catch (IOException _) {
            // The connection was cut or one side closed it. Close the other side too.
        } finally {
            forget(from, to);
        }
    }

    /** Waits for as long as the link takes for these bytes. Returns the time at which they were due. */
    private long awaitTransmission(long previousDueNs, int length) {
        long nowNs = System.nanoTime();
        long dueNs = (nowNs - previousDueNs < CATCH_UP_NS ? previousDueNs : nowNs) + speed.transmissionNs(length);
        for (; dueNs - nowNs > 0; nowNs = System.nanoTime()) {
            LockSupport.parkNanos(dueNs - nowNs);
        }
        return dueNs;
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
