package io.epona.cluster.peer;

import static io.epona.cluster.peer.PeerRequestServer.ASK_BOOTSTRAP;
import static io.epona.cluster.peer.PeerRequestServer.ASK_BOOTSTRAP_FILE;
import static io.epona.cluster.peer.PeerRequestServer.ASK_BOOTSTRAP_FILES;
import static io.epona.cluster.peer.PeerRequestServer.ASK_CLOCK;
import static io.epona.cluster.peer.PeerRequestServer.ASK_ENTRY;
import static io.epona.cluster.peer.PeerRequestServer.ASK_FORMAT;
import static io.epona.cluster.peer.PeerRequestServer.ASK_MEMBERSHIP;
import static io.epona.cluster.peer.PeerRequestServer.ASK_MEMBER_LIST;
import static io.epona.cluster.peer.PeerRequestServer.ASK_PIN;
import static io.epona.cluster.peer.PeerRequestServer.ASK_PINNED_FILE;
import static io.epona.cluster.peer.PeerRequestServer.ASK_RELEASE;
import static io.epona.cluster.peer.PeerRequestServer.ASK_REPLICATION;
import static io.epona.cluster.peer.PeerRequestServer.ASK_REPORT;
import static io.epona.cluster.peer.PeerRequestServer.ASK_SCRUB;
import static io.epona.cluster.peer.PeerRequestServer.ASK_UDP_ECHO;
import static io.epona.cluster.peer.PeerRequestServer.ASK_UDP_PROBE;
import static io.epona.cluster.peer.PeerRequestServer.CLOCK_MAGIC;
import static io.epona.cluster.peer.PeerRequestServer.ENTRY_MAGIC;
import static io.epona.cluster.peer.PeerRequestServer.MAGIC;
import static io.epona.cluster.peer.PeerRequestServer.PIN_MAGIC;
import static io.epona.cluster.peer.PeerRequestServer.UDP_MAGIC;
import static io.epona.cluster.peer.PeerRequestServer.VERSION;

import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.files.BootstrapFile;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.files.ResyncedNodeFile;
import io.epona.cluster.net.ClusterDatagramCipher;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.net.UdpEchoPorts;
import io.epona.files.FileStatus;
import io.epona.logging.FileErrors;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's side of one connection to a {@link PeerRequestServer}. It owns the files that the caller pins. For one
 * thread.
 */
public final class PeerSession implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerSession.class);
    private static final int CHUNK = 256 * 1024;
    private static final int STALL_LIMIT_MS = 60_000;
    private static final Set<Integer> KEEP_ALIVE_REQUESTS =
            Set.of(ASK_REPORT, ASK_REPLICATION, ASK_CLOCK, ASK_PIN, ASK_PINNED_FILE, ASK_UDP_ECHO, ASK_UDP_PROBE);

    private final Socket caller;
    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final ClusterSocketFactory sockets;
    private final PeerRequestServer.Node node;
    private final boolean isAuthenticated;
    private boolean hasBegunReports;
    private boolean isPoller;

    /** Null unless the caller is copying. */
    private ResyncPinnedFiles pinned;

    /** Null unless the caller is checking the network. */
    private UdpEchoPorts echoPorts;

    /** @param socket the caller's, or the TLS socket on top of it */
    public PeerSession(
            Socket caller, Socket socket, InputStream input, ClusterSocketFactory sockets, PeerRequestServer.Node node)
            throws IOException {
        this.caller = caller;
        this.socket = socket;
        this.sockets = sockets;
        this.node = node;
        isAuthenticated = socket instanceof SSLSocket;
        in = new DataInputStream(new BufferedInputStream(input));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    /** Reads a request and responds; returns whether the connection stays open for another. */
    public boolean serveNext() throws IOException {
        if (awaitRequest() != MAGIC || in.readUnsignedByte() != VERSION) {
            throw new ProtocolException("it is no node of Epona");
        }
        int request = in.readUnsignedByte();
        // epona cluster status --data has no certificate, and learns nothing but the effects versions.
        if (sockets.isTlsRequired() && !isAuthenticated && request != ASK_FORMAT) {
            throw new ProtocolException("it does not speak TLS, which this node requires");
        } else if (socket instanceof SSLSocket secure && request != ASK_MEMBERSHIP) {
            sockets.requireMember(secure);
        }
        switch (request) {
            case ASK_REPORT -> report();
            case ASK_REPLICATION -> {
                hasBegunReports = true;
                out.writeInt(NodeStatusReport.MAGIC);
            }
            case ASK_PIN -> listPinnedFiles();
            case ASK_PINNED_FILE -> givePinnedFile(in.readUTF(), ChangedBlocks.readDescription(in));
            case ASK_RELEASE -> out.writeBoolean(release());
            case ASK_BOOTSTRAP -> node.bootstrapStatus().write(out);
            case ASK_BOOTSTRAP_FILES -> listBootstrapFiles();
            case ASK_BOOTSTRAP_FILE -> giveBootstrapFile(BootstrapFile.read(in), ChangedBlocks.readDescription(in));
            case ASK_UDP_ECHO, ASK_UDP_PROBE -> {
                out.writeInt(UDP_MAGIC);
                out.writeUTF(checkUdp(request == ASK_UDP_PROBE));
            }
            case ASK_CLOCK -> {
                out.writeInt(CLOCK_MAGIC);
                out.writeLong(node.timeMs());
            }
            case ASK_ENTRY -> findEntry(in.readLong());
            case ASK_MEMBER_LIST -> node.memberList().write(out);
            case ASK_MEMBERSHIP -> node.membershipReport().write(out);
            case ASK_SCRUB -> node.scrub();
            case ASK_FORMAT -> node.report(NodeStatusReport.Query.NONE).format().write(out);
            default -> throw unknownProtocol();
        }
        out.flush();
        return KEEP_ALIVE_REQUESTS.contains(request);
    }

    private static ProtocolException unknownProtocol() {
        return new ProtocolException("it sends an unknown request; if it runs an older release, stop it");
    }

    /** Returns the first word of the next request. */
    private int awaitRequest() throws IOException {
        try {
            return in.readInt();
        } catch (IOException e) {
            if (isPoller && !(e instanceof SocketTimeoutException)) {
                node.onPollerClosed();
            }
            throw e;
        }
    }

    private void report() throws IOException {
        if (!hasBegunReports) {
            throw unknownProtocol();
        }
        isPoller = true;
        node.report(new NodeStatusReport.Query(in.readLong(), in.readBoolean())).write(out);
        if (isAuthenticated) {
            // A clone has the member's certificate too, so a node takes a key only from the node that it has called.
            ClusterDatagramCipher.skipKey(in);
            sockets.protection().orElseThrow().writeKey(out);
        }
    }

    private void findEntry(long position) throws IOException {
        boolean isLacking = read(() -> node.lacksEntryEndingAt(position));
        out.writeInt(ENTRY_MAGIC);
        out.writeBoolean(isLacking);
    }

    /** Returns the problem, or an empty string. */
    private String checkUdp(boolean probesOthers) {
        if (node.bootstrapStatus().stage() == BootstrapStatus.Stage.MEMBER) {
            return "is a member of a cluster already";
        }
        try {
            if (echoPorts == null) {
                echoPorts = sockets.openEchoPorts();
            }
            if (probesOthers) {
                echoPorts.requireEchoes();
            }
            return "";
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    /** Returns whether files were pinned, and have stayed as they were. */
    private boolean release() {
        ResyncPinnedFiles former = pinned;
        pinned = null;
        return former != null && former.release().getAsBoolean();
    }

    private void listPinnedFiles() throws IOException {
        release();
        pinned = read(node::pin);
        LOGGER.info("another node gets the files of this one: address={}", caller.getInetAddress());
        // The caller reads its earlier copy of a file before it asks for it.
        caller.setSoTimeout(STALL_LIMIT_MS);
        out.writeInt(PIN_MAGIC);
        out.writeInt(pinned.files().size());
        out.writeLong(pinned.logEnd());
        for (ResyncedNodeFile file : pinned.files()) {
            out.writeUTF(file.name());
            out.writeLong(file.length());
        }
    }

    private void givePinnedFile(String name, long[] copied) throws IOException {
        ResyncedNodeFile file = Stream.ofNullable(pinned)
                .flatMap(all -> all.files().stream())
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new ProtocolException("it asks for a file that it has not pinned"));
        try (InputStream content = open(file)) {
            new ChangedBlocks().send(content, file.length(), copied, out, this::copy);
        }
    }

    private InputStream open(ResyncedNodeFile file) throws IOException {
        return new FilterInputStream(read(file.source()::open)) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return PeerSession.this.read(() -> super.read(bytes, offset, length));
            }
        };
    }

    private void listBootstrapFiles() throws IOException {
        List<BootstrapFile> files = read(() -> BootstrapFile.list(node.journal()));
        out.writeInt(files.size());
        for (BootstrapFile file : files) {
            file.write(out);
        }
    }

    /**
     * Nothing is pinned, since the broker may be another process. It renames a dropped segment before it overwrites it.
     */
    private void giveBootstrapFile(BootstrapFile file, long[] copied) throws IOException {
        Path path = node.journal().resolve(file.name());
        try (FileChannel content = FileChannel.open(path)) {
            new ChangedBlocks().send(Channels.newInputStream(content), content.size(), copied, out, this::copy);
            out.writeBoolean(FileStatus.exists(path));
        } catch (NoSuchFileException _) {
            out.writeLong(0);
            out.writeBoolean(false);
        }
    }

    private interface FileRead<T> {
        T get() throws IOException;
    }

    /** The caller asks for a scrub if its copy is damaged, but cannot tell unreadable files from a lost connection. */
    private <T> T read(FileRead<T> step) throws IOException {
        try {
            return step.get();
        } catch (IOException | NodeResyncRequiredException e) {
            LOGGER.warn("files for another node cannot be read, and are scrubbed: cause={}", FileErrors.describe(e));
            node.scrub();
            throw new IOException(e.getMessage(), e);
        }
    }

    /** A file that ends early reads as if zeros followed. */
    private void copy(InputStream from, long length) throws IOException {
        byte[] chunk = new byte[(int) Math.min(length, CHUNK)];
        for (long left = length; left > 0; left -= Math.min(left, CHUNK)) {
            int wanted = (int) Math.min(left, CHUNK);
            Arrays.fill(chunk, from.readNBytes(chunk, 0, wanted), wanted, (byte) 0);
            // A write has no timeout, and a caller that stops reading would keep the files pinned.
            CompletableFuture<Void> written = new CompletableFuture<>();
            written.orTimeout(STALL_LIMIT_MS, TimeUnit.MILLISECONDS).exceptionally(_ -> {
                CloseHelper.quietClose(caller);
                return null;
            });
            try {
                out.write(chunk, 0, wanted);
            } finally {
                written.complete(null);
            }
        }
    }

    /** Releases the pinned files and the UDP ports. The socket stays open. */
    @Override
    public void close() {
        CloseHelper.close(echoPorts);
        release();
    }
}
