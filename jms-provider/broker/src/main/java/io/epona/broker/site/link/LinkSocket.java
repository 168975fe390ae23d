package io.epona.broker.site.link;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.EponaUri;
import io.epona.protocol.tls.CertificateSubjectNames;
import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.transport.HostAddressCache;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/**
 * A blocking socket with deadlines: one for everything up to the login, and then one for each read and write, so that a
 * slow link works and a stalled one fails. Confined to one thread, but any may close it.
 */
final class LinkSocket implements AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(LinkSocket.class);
    private static final int SLICE_LENGTH = 16 * 1024;
    private static final int TLS_PREFIX_LENGTH = 3;
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR_VERSION = 3;

    private final Socket socket;
    private final HostAddressCache names;
    /** Null without TLS. */
    private SSLSocket secured;

    private InputStream in;
    private OutputStream out;
    private long timeoutMs;
    private boolean isLoggedIn;
    /** The deadline of the login, or of the current read or write; null while nothing is awaited. */
    private volatile Deadline deadline;

    private volatile boolean isTimedOut;

    private interface Operation {
        int run() throws IOException;
    }

    LinkSocket(Socket socket, HostAddressCache names, long loginMs) {
        this.socket = socket;
        this.names = names;
        timeoutMs = loginMs;
        deadline = Deadline.in(loginMs);
    }

    /** @param tls null for none */
    void connect(EponaUri.Host address, ClientTls tls) throws IOException {
        timed(() -> {
            socket.connect(new InetSocketAddress(names.resolve(address.name()).getFirst(), address.port()));
            use(socket, socket.getInputStream());
            try {
                if (tls != null) {
                    handshake(tls.socket(socket, address.name()));
                }
            } catch (TlsException e) {
                throw new SSLException(e.getMessage(), e);
            } catch (SSLException e) {
                throw new SSLException(
                        "TLS handshake failed, check that the site has a trusted certificate: " + e.getMessage(), e);
            }
            return 0;
        });
    }

    /**
     * Starts TLS if the peer's first bytes are a TLS handshake. Otherwise the socket stays plain, so that the peer can
     * be told that TLS is required.
     *
     * @param tls null for none
     */
    void accept(SSLContext tls) throws IOException {
        byte[] first = socket.getInputStream().readNBytes(TLS_PREFIX_LENGTH);
        InputStream consumed = new ByteArrayInputStream(first);
        use(socket, new SequenceInputStream(consumed, socket.getInputStream()));
        // The length of a first frame has a zero as its third byte.
        if (tls != null
                && first.length == TLS_PREFIX_LENGTH
                && first[0] == TLS_HANDSHAKE
                && first[1] == TLS_MAJOR_VERSION
                && first[2] != 0) {
            SSLSocket server = (SSLSocket) tls.getSocketFactory().createSocket(socket, consumed, true);
            server.setSSLParameters(tls.getDefaultSSLParameters());
            handshake(server);
        }
    }

    private void handshake(SSLSocket layered) throws IOException {
        layered.startHandshake();
        secured = layered;
        use(layered, layered.getInputStream());
    }

    private void use(Socket outer, InputStream input) throws IOException {
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(input);
        out = new BufferedOutputStream(outer.getOutputStream());
    }

    boolean isEncrypted() {
        return secured != null;
    }

    List<String> certificateNames() {
        return secured == null ? List.of() : CertificateSubjectNames.ofPeer(secured.getSession());
    }

    String remoteAddress() {
        return String.valueOf(socket.getRemoteSocketAddress());
    }

    void onLoggedIn() {
        isLoggedIn = true;
        deadline = null;
    }

    /** Sets how long a read or write may make no progress after the login. */
    void setTimeout(long newTimeoutMs) {
        timeoutMs = newTimeoutMs;
    }

    ByteBuffer read(int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        while (buffer.hasRemaining()) {
            int count = timed(() -> in.read(buffer.array(), buffer.position(), buffer.remaining()));
            if (count < 0) {
                throw new EOFException("connection was closed by the peer");
            }
            buffer.position(buffer.position() + count);
        }
        return buffer.flip();
    }

    void write(byte[] bytes) throws IOException {
        write(bytes, 0, bytes.length);
    }

    void write(byte[] bytes, int start, int count) throws IOException {
        int written = 0;
        while (written < count) {
            int offset = written;
            written += timed(() -> {
                int length = Math.min(SLICE_LENGTH, count - offset);
                out.write(bytes, start + offset, length);
                return length;
            });
        }
    }

    void flush() throws IOException {
        timed(() -> {
            out.flush();
            return 0;
        });
    }

    /**
     * Waits for the peer to close. Closing with unread input would reset the connection, and discard the error that was
     * just sent.
     */
    void linger() throws IOException {
        timed(() -> {
            (secured == null ? socket : secured).shutdownOutput();
            return (int) in.transferTo(OutputStream.nullOutputStream());
        });
    }

    private int timed(Operation operation) throws IOException {
        Deadline former = deadline;
        deadline = isLoggedIn ? Deadline.in(timeoutMs) : former;
        try {
            return operation.run();
        } catch (IOException e) {
            throw isTimedOut ? new IOException("connection timed out: waitedMs=" + timeoutMs, e) : e;
        } finally {
            deadline = former;
        }
    }

    void closeIfOverdue() {
        Deadline current = deadline;
        if (current != null && current.hasPassed()) {
            isTimedOut = true;
            close();
        }
    }

    boolean isClosed() {
        return socket.isClosed();
    }

    /**
     * Closes the socket without closing the TLS layer, which could block. Frames have lengths, so the peer still
     * notices a truncation.
     */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            LOGGER.debug("cannot close a site connection: cause={}", e.getMessage());
        }
    }
}
