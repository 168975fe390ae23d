package io.epona.server.cli;

import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A training run for class data sharing (CDS): starts a broker, sends and receives one message, and stops. The launcher
 * records the classes that it loads in the archive that speeds up later starts.
 */
final class CdsTrainingRun {
    private static final int ATTEMPTS = 3_000;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private CdsTrainingRun() {}

    /**
     * Performs the training run.
     *
     * @param arguments a data directory that does not exist yet
     */
    public static void main(String[] arguments) throws IOException {
        int port = freePort();
        PipedOutputStream end = new PipedOutputStream();
        System.setIn(new PipedInputStream(end));
        new Thread(() -> useAndStop(port, end), "client").start();
        // The environment's settings are for the real broker: this one must not join its cluster or take its ports.
        EponaCli.runAndExit(
                Map.of(), "run", "--until-stdin-ends", "--port", Integer.toString(port), "--data", arguments[0]);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static void useAndStop(int port, PipedOutputStream end) {
        try (end) {
            awaitBroker(port);
            String url = "epona://127.0.0.1:" + port;
            EponaCli.execute("send", "queue://rehearsal", "--count", "1", "--url", url);
            EponaCli.execute("receive", "queue://rehearsal", "--count", "1", "--json", "--url", url);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitBroker(int port) throws IOException {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return;
            } catch (IOException _) {
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
        throw new IOException("no broker: port=" + port);
    }
}
