package io.epona.system.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP load balancer without health checks: it accepts every client, and drops those for whom it picks a follower. */
public final class DroppingBalancer implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger accepted = new AtomicInteger();
    private final int brokerPort;
    private final int dropCount;

    /**
     * @param dropCount how many sockets it drops, alternately closing and resetting, before it forwards to the broker
     */
    public DroppingBalancer(int brokerPort, int dropCount) throws IOException {
        this.brokerPort = brokerPort;
        this.dropCount = dropCount;
        start(this::accept);
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException _) {
                        // A socket was closed, which ends the task.
                    }
                },
                "balancer");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() throws IOException {
        while (true) {
            Socket client = server.accept();
            int number = accepted.incrementAndGet();
            if (number <= dropCount) {
                client.setSoLinger(number % 2 == 0, 0);
                client.close();
            } else {
                sockets.add(client);
                Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
                sockets.add(broker);
                start(() -> forward(client, broker));
                start(() -> forward(broker, client));
            }
        }
    }

    private static void forward(Socket from, Socket to) throws IOException {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    /** Host and port. */
    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    public int acceptedCount() {
        return accepted.get();
    }

    @Override
    public void close() throws IOException {
        server.close();
        cut();
    }

    /** Closes the sockets of all present clients. */
    public void cut() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
