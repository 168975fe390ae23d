package io.epona.server.site;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A proxy for a site port, which passes the responses through a fault. Thread-safe. */
final class FaultyLink implements AutoCloseable {
    static final ResponseFault NONE = (_, length) -> length;

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile ResponseFault fault = NONE;

    interface ResponseFault {
        /** May change the bytes, or block. Returns how many to pass on; fewer than all cut the connection. */
        int apply(byte[] bytes, int length) throws InterruptedException;
    }

    FaultyLink(int targetPort) throws IOException {
        threads.submit(() -> {
            while (true) {
                Socket client = server.accept();
                sockets.add(client);
                threads.submit(() -> serve(client, targetPort));
            }
        });
    }

    private Void serve(Socket client, int targetPort) throws IOException, InterruptedException {
        try (client;
                Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
            threads.submit(() -> carry(client, target, NONE));
            return carry(target, client, (bytes, length) -> fault.apply(bytes, length));
        }
    }

    private static Void carry(Socket from, Socket to, ResponseFault filter) throws IOException, InterruptedException {
        try (to) {
            to.setTcpNoDelay(true);
            byte[] bytes = new byte[16 * 1024];
            int length = from.getInputStream().read(bytes);
            while (length > 0) {
                int passed = filter.apply(bytes, length);
                to.getOutputStream().write(bytes, 0, passed);
                length = passed < length ? 0 : from.getInputStream().read(bytes);
            }
            return null;
        }
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    void set(ResponseFault newFault) {
        fault = newFault;
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
