package io.epona.cluster.peer;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.clock.PeerClockPoller;
import io.epona.cluster.files.BootstrapFile;
import io.epona.cluster.files.CopyTarget;
import io.epona.cluster.net.ClusterDatagramCipher;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.journal.disk.PrivateFileModes;
import io.epona.logging.FileErrors;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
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
    private static final int CHUNK = 256 * 1024;
    private static final Pattern NAME = Pattern.compile("(journal|agreement|archive)/[A-Za-z0-9-][A-Za-z0-9.-]*");

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private boolean hasReplication;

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
     * Asks for the replication status in all reports. False from an earlier build, which has closed the connection.
     */
    boolean requestReplication() throws IOException {
        hasReplication = isReportMagic(request(PeerRequestServer.ASK_REPLICATION));
        return hasReplication;
    }

    boolean hasReplication() {
        return hasReplication;
    }

    private static boolean isReportMagic(DataInputStream response) throws IOException {
        try {
            return response.readInt() == NodeStatusReport.MAGIC;
        } catch (SocketException e) {
            // An earlier build does not read the query, so its close resets the connection.
            return false;
        }
    }

    /** Empty from an earlier build, which has closed the connection. Otherwise {@link #readKey} must follow. */
    Optional<NodeStatusReport> report(NodeStatusReport.Query query, Optional<ClusterDatagramCipher> protection)
            throws IOException {
        begin(PeerRequestServer.ASK_REPORT);
        out.writeLong(query.term());
        out.writeBoolean(query.wantsDiskUsage());
        if (isEncrypted()) {
            protection.orElseThrow().writeKey(out);
        }
        out.flush();
        return isReportMagic(in) ? Optional.of(NodeStatusReport.read(in, hasReplication)) : Optional.empty();
    }

    /** Takes the key that follows a report on an encrypted connection. */
    void readKey(ClusterDatagramCipher cipher, boolean isSuccessor) throws IOException {
        cipher.readKey(in, isSuccessor);
    }

    @Override
    public OptionalLong timeMs() throws IOException {
        boolean isKnown = request(PeerRequestServer.ASK_CLOCK).readInt() == PeerRequestServer.CLOCK_MAGIC;
        return isKnown ? OptionalLong.of(in.readLong()) : OptionalLong.empty();
    }

    /** See {@link PeerRequestServer#ASK_ENTRY}. False from an earlier build. */
    boolean lacksEntryEndingAt(long position) throws IOException {
        socket.setSoTimeout(FILES_TIMEOUT_MS);
        begin(PeerRequestServer.ASK_ENTRY);
        out.writeLong(position);
        out.flush();
        return in.readInt() == PeerRequestServer.ENTRY_MAGIC && in.readBoolean();
    }

    /**
     * Pins the node's files until {@link #release} or the close. Empty from an earlier build, which has closed the
     * connection.
     */
    public Optional<PinnedFiles> pin() throws IOException {
        socket.setSoTimeout(FILES_TIMEOUT_MS);
        if (request(PeerRequestServer.ASK_PIN).readInt() != PeerRequestServer.PIN_MAGIC) {
            return Optional.empty();
        }
        int count = readFileCount(0);
        long logEnd = in.readLong();
        long length = 0;
        List<String> names = new ArrayList<>();
        while (names.size() < count) {
            names.add(readFileName());
            length += in.readLong();
        }
        return Optional.of(new PinnedFiles(names, length, logEnd));
    }

    /** Copies a pinned file over an earlier copy, if there is one. */
    public void fetchPinned(String name, Path target, CopyProgress progress) throws IOException {
        begin(PeerRequestServer.ASK_PINNED_FILE);
        out.writeUTF(name);
        update(target, progress);
    }

    /** @throws IOException if the pinned files have changed */
    public void release() throws IOException {
        request(PeerRequestServer.ASK_RELEASE);
        requireUnchanged();
    }

    /** Copies all files of an earlier build from their start, and returns how far they reach in the Raft log. */
    public long fetchAll(CopyTarget<String> target, CopyProgress progress) throws IOException {
        socket.setSoTimeout(FILES_TIMEOUT_MS);
        request(PeerRequestServer.ASK_FILES);
        int count = readFileCount(0);
        long logEnd = in.readLong();
        for (int i = 0; i < count; i++) {
            receive(target.draftOf(readFileName()), progress);
        }
        requireUnchanged();
        return logEnd;
    }

    private void requireUnchanged() throws IOException {
        if (!in.readBoolean()) {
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

    /** Empty from an earlier build. */
    public Optional<BootstrapStatus> bootstrapStatus() throws IOException {
        return BootstrapStatus.read(request(PeerRequestServer.ASK_BOOTSTRAP));
    }

    /**
     * Makes the node echo on its UDP ports until the close. False from an earlier build.
     *
     * @throws IOException if it cannot open them
     */
    public boolean openUdpPorts() throws IOException {
        return askUdp(PeerRequestServer.ASK_UDP_ECHO);
    }

    /** Makes the node probe the UDP ports of the other members, and throws if one sends no echo. */
    public void probeUdpPorts() throws IOException {
        askUdp(PeerRequestServer.ASK_UDP_PROBE);
    }

    private boolean askUdp(int code) throws IOException {
        socket.setSoTimeout(FILES_TIMEOUT_MS);
        if (request(code).readInt() != PeerRequestServer.UDP_MAGIC) {
            return false;
        }
        String problem = in.readUTF();
        if (!problem.isEmpty()) {
            throw new IOException(problem);
        }
        return true;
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

    private void receive(Path path, CopyProgress progress) throws IOException {
        long length = in.readLong();
        PrivateFileModes.open(path, CREATE, WRITE).close();
        try (OutputStream file = Files.newOutputStream(path)) {
            byte[] chunk = new byte[CHUNK];
            for (long left = length; left > 0; left -= Math.min(left, CHUNK)) {
                int part = (int) Math.min(left, CHUNK);
                in.readFully(chunk, 0, part);
                try {
                    file.write(chunk, 0, part);
                } catch (IOException e) {
                    throw FileErrors.of("write", path, e);
                }
                progress.onCopied(part, true);
            }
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
