package io.epona.cluster.peer;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.clock.PeerClockPoller;
import io.epona.cluster.files.BootstrapFile;
import io.epona.cluster.net.ClusterDatagramCipher;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.journal.disk.PrivateFileModes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection to another node's {@link PeerRequestServer}. For one thread. */
public final class PeerConnection implements PeerClockPoller.Connection {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerConnection.class);

    /** A paused process accepts the connection and does not respond. */
    private static final int RESPONSE_TIMEOUT_MS = 1_000;

    private static final int FILES_TIMEOUT_MS = 10_000;
    private static final int MAX_FILES = 1_000_000;
    private static final Pattern NAME = Pattern.compile("(journal|agreement|archive)/[A-Za-z0-9-][A-Za-z0-9.-]*");

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    /** Receives the length of each copied chunk; may throw to stop the copy. */
    @FunctionalInterface
    public interface CopyProgress {
        /** @param isSent false if the earlier copy had the chunk, or it is all zeros */
        void onCopied(int length, boolean isSent) throws IOException;
    }

    /**
     * The files that a node has pinned.
     *
     * @param length of all together
     * @param logEnd how far they reach in the Raft log
     */
    public record PinnedFiles(List<String> names, long length, long logEnd) {}

    /** Takes a connected socket over. */
    public PeerConnection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(RESPONSE_TIMEOUT_MS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    /** The effects versions that a node advertises to anybody; empty if it does not respond. */
    public static Optional<NodeFormatVersions> format(MemberEndpoints member) {
        try (PeerConnection connection =
                new PeerConnection(ClusterSocketFactory.connect(InetAddress.getByName(member.host()), member.port()))) {
            return Optional.of(NodeFormatVersions.read(connection.request(PeerRequestServer.ASK_FORMAT)));
        } catch (IOException e) {
            LOGGER.debug("node does not answer: member={} cause={}", member.text(), e.getMessage());
            return Optional.empty();
        }
    }

    boolean isEncrypted() {
        return socket instanceof SSLSocket;
    }

    private void begin(int request) throws IOException {
        out.writeInt(PeerRequestServer.MAGIC);
        out.writeByte(PeerRequestServer.VERSION);
        out.writeByte(request);
    }

    /** Sends a request without arguments, and returns the stream of the response. */
    public DataInputStream request(int request) throws IOException {
        begin(request);
        out.flush();
        return in;
    }

    /**
     * Prepares the connection for reports.
     *
     * @return the state with which a node has responded instead, if it is too old to know the request
     */
    Optional<NodeJoinState> beginReports() throws IOException {
        try {
            int first = request(PeerRequestServer.ASK_REPLICATION).readInt();
            return first == NodeStatusReport.MAGIC ? Optional.empty() : Optional.of(NodeJoinState.read(first, in));
        } catch (SocketException e) {
            // TLS 1.3 checks the caller's certificate after the caller has finished the handshake.
            throw isEncrypted() ? new SSLException("it has rejected this node's certificate", e) : e;
        }
    }

    /** Reads the first word of a response. */
    static void expect(int magic, DataInput response) throws IOException {
        if (response.readInt() != magic) {
            throw new ProtocolException("node gives an unknown response");
        }
    }

    /** Requires {@link #beginReports}. On an encrypted connection, {@link #readKey} must follow. */
    NodeStatusReport report(NodeStatusReport.Query query, Optional<ClusterDatagramCipher> protection)
            throws IOException {
        begin(PeerRequestServer.ASK_REPORT);
        out.writeLong(query.term());
        out.writeBoolean(query.wantsDiskUsage());
        if (isEncrypted()) {
            protection.orElseThrow().writeKey(out);
        }
        out.flush();
        return NodeStatusReport.read(in);
    }

    /** Takes the key that follows a report on an encrypted connection. */
    void readKey(ClusterDatagramCipher cipher, boolean isSuccessor) throws IOException {
        cipher.readKey(in, isSuccessor);
    }

    @Override
    public long timeMs() throws IOException {
        expect(PeerRequestServer.CLOCK_MAGIC, request(PeerRequestServer.ASK_CLOCK));
        return in.readLong();
    }

    /** See {@link PeerRequestServer#ASK_ENTRY}. */
    boolean lacksEntryEndingAt(long position) throws IOException {
        socket.setSoTimeout(FILES_TIMEOUT_MS);
        begin(PeerRequestServer.ASK_ENTRY);
        out.writeLong(position);
        out.flush();
        expect(PeerRequestServer.ENTRY_MAGIC, in);
        return in.readBoolean();
    }

    /** Pins the node's files until {@link #release} or the close. */
    public PinnedFiles pin() throws IOException {
        socket.setSoTimeout(FILES_TIMEOUT_MS);
        expect(PeerRequestServer.PIN_MAGIC, request(PeerRequestServer.ASK_PIN));
        int count = readFileCount(0);
        long logEnd = in.readLong();
        long length = 0;
        List<String> names = new ArrayList<>();
        while (names.size() < count) {
            names.add(readFileName());
            length += in.readLong();
        }
        return new PinnedFiles(names, length, logEnd);
    }

    /** Copies a pinned file over an earlier copy, if there is one. */
    public void fetchPinned(String name, Path target, CopyProgress progress) throws IOException {
        begin(PeerRequestServer.ASK_PINNED_FILE);
        out.writeUTF(name);
        update(target, progress);
    }

    /** @throws IOException if the pinned files have changed */
    public void release() throws IOException {
        if (!request(PeerRequestServer.ASK_RELEASE).readBoolean()) {
            throw new IOException("its files have changed during the copy");
        }
    }

    private int readFileCount(int least) throws IOException {
        int count = in.readInt();
        if (count < least || count > MAX_FILES) {
            throw new IOException("node gives an impossible number of files: count=" + count);
        }
        return count;
    }

    private String readFileName() throws IOException {
        String name = in.readUTF();
        if (!NAME.matcher(name).matches()) {
            throw new IOException("node gives a file with an impossible name: name=" + name);
        }
        return name;
    }

    public BootstrapStatus bootstrapStatus() throws IOException {
        return BootstrapStatus.read(request(PeerRequestServer.ASK_BOOTSTRAP));
    }

    /**
     * Makes the node echo on its UDP ports until the close.
     *
     * @throws IOException if it cannot open them
     */
    public void openUdpPorts() throws IOException {
        askUdp(PeerRequestServer.ASK_UDP_ECHO);
    }

    /** Makes the node probe the UDP ports of the other members, and throws if one sends no echo. */
    public void probeUdpPorts() throws IOException {
        askUdp(PeerRequestServer.ASK_UDP_PROBE);
    }

    private void askUdp(int code) throws IOException {
        socket.setSoTimeout(FILES_TIMEOUT_MS);
        expect(PeerRequestServer.UDP_MAGIC, request(code));
        String problem = in.readUTF();
        if (!problem.isEmpty()) {
            throw new IOException(problem);
        }
    }

    /** See {@link BootstrapFile#list}. */
    public List<BootstrapFile> bootstrapFiles() throws IOException {
        socket.setSoTimeout(FILES_TIMEOUT_MS);
        request(PeerRequestServer.ASK_BOOTSTRAP_FILES);
        int count = readFileCount(1);
        List<BootstrapFile> files = new ArrayList<>();
        while (files.size() < count) {
            files.add(BootstrapFile.read(in));
        }
        return files;
    }

    /** Copies one file over an earlier copy, if there is one. Returns false if the journal has dropped it meanwhile. */
    public boolean fetch(BootstrapFile file, Path target, CopyProgress progress) throws IOException {
        socket.setSoTimeout(FILES_TIMEOUT_MS);
        begin(PeerRequestServer.ASK_BOOTSTRAP_FILE);
        file.write(out);
        update(target, progress);
        return in.readBoolean();
    }

    private void update(Path target, CopyProgress progress) throws IOException {
        // RandomAccessFile would create the file with the default mode.
        PrivateFileModes.open(target, CREATE, WRITE).close();
        try (RandomAccessFile copy = new RandomAccessFile(target.toFile(), "rw")) {
            ChangedBlocks blocks = new ChangedBlocks();
            blocks.describe(copy, out);
            out.flush();
            blocks.receive(in, copy, target, progress);
        }
    }

    @Override
    public void close() {
        try {
            // Closing a TLS socket would otherwise wait for a peer that does not respond.
            socket.setSoTimeout(1);
            socket.close();
        } catch (IOException e) {
            LOGGER.debug("connection cannot be closed: cause={}", e.getMessage());
        }
    }
}
