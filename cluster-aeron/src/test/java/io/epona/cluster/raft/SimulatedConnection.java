package io.epona.cluster.raft;

import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.peer.PeerRequestServer;
import io.epona.cluster.peer.PeerSession;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.function.BooleanSupplier;

/**
 * A TCP connection to a real {@link PeerSession}, which serves a request when the caller begins to read the response.
 */
final class SimulatedConnection extends Socket {
    private final Conditions conditions;
    private final BooleanSupplier isConnected;
    private final ByteArrayOutputStream request = new ByteArrayOutputStream();
    private final ByteArrayOutputStream response = new ByteArrayOutputStream();
    private final Inbox atServer = new Inbox();
    private final Inbox atCaller = new Inbox();
    private final PeerSession session;
    private long bytesLeft;
    private boolean isOpen = true;

    /** The faults and the traffic of all connections of a cluster. */
    static final class Conditions {
        /** A connection is reset after this many bytes of responses. */
        long resetAfter = Long.MAX_VALUE;

        long receivedLength;
        int resetCount;
    }

    private static final class Inbox extends ByteArrayInputStream {
        Inbox() {
            super(new byte[0]);
        }

        void fill(byte[] bytes, int length) {
            buf = bytes;
            pos = 0;
            count = length;
        }
    }

    SimulatedConnection(
            Conditions conditions,
            BooleanSupplier isConnected,
            ClusterSocketFactory sockets,
            PeerRequestServer.Node server)
            throws IOException {
        this.conditions = conditions;
        this.isConnected = isConnected;
        bytesLeft = conditions.resetAfter;
        Socket accepted = new Socket() {
            @Override
            public OutputStream getOutputStream() {
                return response;
            }

            @Override
            public void setSoTimeout(int timeoutMs) {
                // No read waits.
            }
        };
        session = new PeerSession(accepted, accepted, atServer, sockets, server);
    }

    @Override
    public OutputStream getOutputStream() {
        return request;
    }

    @Override
    public InputStream getInputStream() {
        return new FilterInputStream(atCaller) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (isOpen && request.size() > 0) {
                    serve();
                }
                return super.read(bytes, offset, length);
            }
        };
    }

    private void serve() throws IOException {
        byte[] sent = request.toByteArray();
        atServer.fill(sent, sent.length);
        request.reset();
        response.reset();
        requireConnected();
        boolean staysOpen = session.serveNext();
        requireConnected();

        int length = (int) Math.min(bytesLeft, response.size());
        atCaller.fill(response.toByteArray(), length);
        bytesLeft -= length;
        conditions.receivedLength += length;
        conditions.resetCount += bytesLeft == 0 ? 1 : 0;
        if (!staysOpen || bytesLeft == 0) {
            close();
        }
    }

    private void requireConnected() throws IOException {
        if (!isConnected.getAsBoolean()) {
            throw new SocketException("Connection reset");
        }
    }

    @Override
    public void setSoTimeout(int timeoutMs) {
        // No read waits.
    }

    @Override
    public void close() {
        isOpen = false;
        session.close();
    }
}
