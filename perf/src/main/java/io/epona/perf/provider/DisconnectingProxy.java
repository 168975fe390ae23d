package io.epona.perf.provider;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** An in-process TCP proxy between one client and the broker that can simulate an outage. Thread-safe. */
final class DisconnectingProxy implements AutoCloseable {
    private static final int BUFFER_LENGTH = 64 * 1024;
    private static final int BACKLOG = 50;

    private final ServerSocket server;
    private final InetSocketAddress broker;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isCut;

    DisconnectingProxy(InetSocketAddress broker) throws IOException {
        this.broker = broker;
        server = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    /** Closes the client's connections, and closes new ones as soon as they arrive. */
    void cut() {
        isCut = true;
        open.forEach(DisconnectingProxy::end);
    }

    /** Accepts connections again. */
    void restore() {
        isCut = false;
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "perf-detour");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                connect(server.accept());
            } catch (IOException e) {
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
        start(() -> pump(client, onward));
        start(() -> pump(onward, client));
    }

    private void pump(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_LENGTH];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                out.write(buffer, 0, length);
            }
        } catch (IOException e) {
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
