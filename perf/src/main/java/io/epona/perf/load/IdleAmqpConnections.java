package io.epona.perf.load;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Holds many idle AMQP 1.0 connections to a broker on loopback, each with one session. It writes the few frames itself,
 * because Qpid JMS needs a thread for every connection. Not thread-safe.
 */
public final class IdleAmqpConnections implements AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;
    private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final byte[] SASL_HEADER = {'A', 'M', 'Q', 'P', 3, 1, 0, 0};
    private static final byte[] AMQP_HEADER = {'A', 'M', 'Q', 'P', 0, 1, 0, 0};
    private static final byte[] HEARTBEAT = {0, 0, 0, 8, 2, 0, 0, 0};
    private static final int HEADER_LENGTH = 8;

    // The descriptors of performatives, and the codes of types.
    private static final int OPEN = 0x10;
    private static final int BEGIN = 0x11;
    private static final int END = 0x17;
    private static final int CLOSE = 0x18;
    private static final int SASL_INIT = 0x41;
    private static final int SASL_OUTCOME = 0x44;
    private static final int SMALL_ULONG = 0x53;
    private static final int STRING = 0xA1;
    private static final int SYMBOL = 0xA3;
    private static final int LIST = 0xC0;

    /** No remote channel, the first transfer id 0, and windows of 100 frames. */
    private static final byte[] BEGIN_FIELDS = {0x40, 0x43, 0x52, 100, 0x52, 100};

    private final InetSocketAddress address;
    private final List<Socket> sockets = new ArrayList<>();
    private long heartbeatNs = System.nanoTime();

    /** Creates an instance without connections. */
    public IdleAmqpConnections(int port) {
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /**
     * Adds a connection, without credentials.
     *
     * @throws IOException if the broker rejects it or does not respond; the earlier ones stay open
     */
    public void add() throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.connect(address, TIMEOUT_MS);
            greet(socket, SASL_HEADER, frame(SASL_INIT, 1, text(SYMBOL, "ANONYMOUS")));
            await(socket, SASL_OUTCOME);
            greet(socket, AMQP_HEADER, frame(OPEN, 1, text(STRING, "perf-idle-" + sockets.size())));
            await(socket, OPEN);
            socket.getOutputStream().write(frame(BEGIN, 4, BEGIN_FIELDS));
            await(socket, BEGIN);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        sockets.add(socket);
        keepAlive();
    }

    /** Blocks, and sends only heartbeats. */
    public void idle(double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
        while (System.nanoTime() - endNs < 0) {
            LockSupport.parkNanos(PAUSE_NS);
            keepAlive();
        }
    }

    /**
     * Ends each connection's session, and returns on how many the broker responded. It gives up at the first timeout.
     */
    public int countResponding() {
        int count = 0;
        for (Socket socket : List.copyOf(sockets)) {
            try {
                socket.getOutputStream().write(frame(END, 0, new byte[0]));
                await(socket, END);
                count++;
            } catch (SocketTimeoutException _) {
                break;
            } catch (IOException _) {
                // The broker has closed this one.
            }
            keepAlive();
        }
        return count;
    }

    private void keepAlive() {
        if (System.nanoTime() - heartbeatNs >= HEARTBEAT_NS) {
            heartbeatNs = System.nanoTime();
            for (Socket socket : sockets) {
                try {
                    socket.getOutputStream().write(HEARTBEAT);
                } catch (IOException _) {
                    // The final count leaves it out.
                }
            }
        }
    }

    private static void greet(Socket socket, byte[] header, byte[] frame) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(HEADER_LENGTH + frame.length)
                        .put(header)
                        .put(frame)
                        .array());
        if (!Arrays.equals(header, socket.getInputStream().readNBytes(HEADER_LENGTH))) {
            throw new IOException("broker closed the socket, or does not speak AMQP 1.0 with SASL");
        }
    }

    private static byte[] text(int type, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(2 + bytes.length)
                .put((byte) type)
                .put((byte) bytes.length)
                .put(bytes)
                .array();
    }

    /** A frame on channel 0. */
    private static byte[] frame(int performative, int fieldCount, byte[] fields) {
        byte[] start = {0, SMALL_ULONG, (byte) performative, (byte) LIST, (byte) (fields.length + 1), (byte) fieldCount
        };
        int length = HEADER_LENGTH + start.length + fields.length;
        byte type = (byte) (performative == SASL_INIT ? 1 : 0);
        return ByteBuffer.allocate(length)
                .putInt(length)
                .put(new byte[] {2, type, 0, 0})
                .put(start)
                .put(fields)
                .array();
    }

    /** Skips other frames, such as heartbeats. */
    private static void await(Socket socket, int performative) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            ByteBuffer header = ByteBuffer.allocate(HEADER_LENGTH);
            in.readFully(header.array());
            byte[] body = in.readNBytes(Math.max(0, header.getInt() - HEADER_LENGTH));
            if (body.length > 2 && body[1] == SMALL_ULONG && body[2] == performative) {
                return;
            } else if (body.length > 2 && body[1] == SMALL_ULONG && body[2] == CLOSE) {
                String error = new String(body, StandardCharsets.US_ASCII).replaceAll("[^ -~]+", " ");
                throw new IOException("broker closed the connection: frame=" + error.strip());
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
