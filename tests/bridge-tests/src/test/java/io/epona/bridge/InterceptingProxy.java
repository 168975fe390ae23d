package io.epona.bridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Forwards connections to a local port, and lets a test see and change what the clients send. */
final class InterceptingProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

    /** Gets the bytes of one read, each as a character. */
    interface Interceptor {
        String apply(String bytes) throws IOException;
    }

    InterceptingProxy(int port, Interceptor interceptor) throws IOException {
        start(() -> {
            try {
                while (true) {
                    Socket client = server.accept();
                    Socket broker = new Socket(server.getInetAddress(), port);
                    start(() -> forward(client, broker, interceptor));
                    start(() -> forward(broker, client, bytes -> bytes));
                }
            } catch (IOException _) {
                // The proxy is closed.
            }
        });
    }

    int port() {
        return server.getLocalPort();
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "intercepting-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void forward(Socket from, Socket to, Interceptor interceptor) {
        byte[] buffer = new byte[64 * 1024];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int count = from.getInputStream().read(buffer);
                    count >= 0;
                    count = from.getInputStream().read(buffer)) {
                String bytes = interceptor.apply(new String(buffer, 0, count, ISO_8859_1));
                to.getOutputStream().write(bytes.getBytes(ISO_8859_1));
            }
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
