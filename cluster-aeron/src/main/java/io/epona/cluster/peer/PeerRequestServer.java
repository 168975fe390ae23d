package io.epona.cluster.peer;

import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.files.ResyncedNodeFile;
import io.epona.cluster.files.SeedFile;
import io.epona.cluster.net.ClusterDatagramCipher;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.net.InterNodeTls;
import io.epona.logging.FileErrors;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP port on which a node reports its state to the others and gives them its files. A request is {@link #MAGIC},
 * {@link #VERSION} and its code. Earlier releases respond to a code that they do not know as to {@link #ASK_STATE}. Thread-safe.
 */
public final class PeerRequestServer implements AutoCloseable {
    static final int MAGIC = 0x45504E44;
    static final int VERSION = 1;
    static final int ASK_STATE = 1;
    public static final int ASK_FILES = 2;
    static final int ASK_HEALTH = 3;
    static final int ASK_FORMAT = 4;

    /** Exchanges the datagram keys too if it comes over TLS. The connection stays open for the next request. */
    static final int ASK_REPORT = 5;

    /** A copy of this node's files has failed its verification. */
    public static final int ASK_SCRUB = 6;

    /** Makes the following reports on this connection include the replication status. The response is a report's mark. */
    static final int ASK_REPLICATION = 7;

    /** The response is {@link #CLOCK_MARK} and the wall clock in milliseconds. The connection stays open. */
    static final int ASK_CLOCK = 8;

    /** The response is a {@link MemberListReport}. It exchanges no keys, since the caller may be no member any more. */
    static final int ASK_MEMBER_LIST = 9;

    /** The response is a {@link MembershipReport}. A former member may ask this, and nothing else. */
    static final int ASK_MEMBERSHIP = 10;

    /** The response is a {@link SeedStatus}. */
    static final int ASK_SEED = 11;

    /** The response is a count, and each {@link SeedFile} of the journal. */
    static final int ASK_SEED_FILES = 12;

    /** Followed by a {@link SeedFile}. The response is its {@link ChangedBlocks}, and whether the journal still has it. */
    static final int ASK_SEED_FILE = 13;

    /**
     * Starts the clock response. It tells this format from the response of an earlier release, which starts with a node
     * number.
     */
    static final int CLOCK_MARK = 0x434C434B;

    private static final Logger LOGGER = LoggerFactory.getLogger(PeerRequestServer.class);
    private static final int REQUEST_TIMEOUT_MS = 10_000;
    private static final int MAX_CALLERS = 32;
    private static final int CHUNK = 256 * 1024;
    private static final long STALL_LIMIT_S = 60;

    private final ServerSocket server;
    private final ClusterSocketFactory sockets;
    private final Node node;
    private final ChangedConditionLogger rejectionLogger = new ChangedConditionLogger();
    private final Set<Socket> callers = ConcurrentHashMap.newKeySet();
    private final Thread acceptor = ClusterNodeThreads.daemon("epona-node-port", this::accept);

    /** The node that is asked. Any thread. */
    public interface Node {
        NodeStatusReport report(NodeStatusReport.Query query) throws IOException;

        MemberListReport memberList();

        MembershipReport membershipReport();

        ResyncPinnedFiles pin() throws IOException;

        void scrub();

        SeedStatus seedStatus();

        /** The directory of its journal. */
        Path journal();

        /** This machine's wall clock. */
        long timeMs();
    }

    private PeerRequestServer(ServerSocket server, ClusterSocketFactory sockets, Node node) {
        this.server = server;
        this.sockets = sockets;
        this.node = node;
    }

    /** Listens for others. */
    public static PeerRequestServer open(MemberEndpoints own, ClusterSocketFactory sockets, Node node)
            throws IOException {
        InetAddress host;
        try {
            host = sockets.dnsCache().refresh(own.host());
        } catch (UnknownHostException e) {
            throw new IOException("host name of this node is not known: member=" + own.text(), e);
        }
        ServerSocket server = new ServerSocket();
        try {
            server.setReuseAddress(true);
            server.bind(new InetSocketAddress(host, own.port()));
        } catch (IOException e) {
            server.close();
            throw new IOException(
                    "cannot listen for other nodes, does this one run already? host=" + own.host() + " port="
                            + own.port() + " cause=" + e.getMessage(),
                    e);
        }
        PeerRequestServer peerRequestServer = new PeerRequestServer(server, sockets, node);
        peerRequestServer.acceptor.start();
        return peerRequestServer;
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket caller = server.accept();
                callers.add(caller);
                if (callers.size() > MAX_CALLERS || server.isClosed()) {
                    end(caller);
                } else {
                    ClusterNodeThreads.daemon("epona-node-port", () -> serve(caller))
                            .start();
                }
            } catch (IOException e) {
                // The port was closed, or the caller has gone before it was accepted.
                LOGGER.debug("no caller: cause={}", e.getMessage());
            }
        }
    }

    private void serve(Socket caller) {
        try {
            caller.setSoTimeout(REQUEST_TIMEOUT_MS);
            caller.setTcpNoDelay(true);
            int first = caller.getInputStream().read();
            if (first == InterNodeTls.HANDSHAKE) {
                Socket secure = sockets.secure(caller);
                serve(caller, secure, secure.getInputStream());
            } else if (first >= 0) {
                PushbackInputStream in = new PushbackInputStream(caller.getInputStream());
                in.unread(first);
                serve(caller, caller, in);
            }
        } catch (SSLException | ProtocolException e) {
            if (rejectionLogger.isDue(caller.getInetAddress().toString())) {
                LOGGER.warn(
                        "connection from another node fails: address={} cause={}",
                        caller.getInetAddress(),
                        e.getMessage());
            }
        } catch (IOException e) {
            LOGGER.debug("caller got no answer: address={} cause={}", caller.getRemoteSocketAddress(), e.getMessage());
        } finally {
            end(caller);
        }
    }

    private void serve(Socket caller, Socket socket, InputStream input) throws IOException {
        boolean isAuthenticated = socket instanceof SSLSocket;
        DataInputStream in = new DataInputStream(new BufferedInputStream(input));
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        boolean hasReplication = false;
        int request;
        do {
            if (in.readInt() != MAGIC || in.readUnsignedByte() != VERSION) {
                throw new ProtocolException("it is no node of Epona");
            }
            request = in.readUnsignedByte();
            // epona cluster status --data has no certificate, and learns nothing but the effects versions.
            if (sockets.isTlsRequired() && !isAuthenticated && request != ASK_FORMAT) {
                throw new ProtocolException("it does not speak TLS, which this node requires");
            } else if (socket instanceof SSLSocket secure && request != ASK_MEMBERSHIP) {
                sockets.requireMember(secure);
            }
            switch (request) {
                case ASK_REPORT -> report(in, out, isAuthenticated, hasReplication);
                case ASK_REPLICATION -> {
                    hasReplication = true;
                    out.writeInt(NodeStatusReport.MARK);
                }
                case ASK_FILES -> give(caller, out);
                case ASK_SEED -> node.seedStatus().write(out);
                case ASK_SEED_FILES -> listSeedFiles(out);
                case ASK_SEED_FILE -> giveSeedFile(SeedFile.read(in), ChangedBlocks.readDescription(in), caller, out);
                case ASK_CLOCK -> {
                    out.writeInt(CLOCK_MARK);
                    out.writeLong(node.timeMs());
                }
                case ASK_MEMBER_LIST -> node.memberList().write(out);
                case ASK_MEMBERSHIP -> node.membershipReport().write(out);
                case ASK_SCRUB -> node.scrub();
                case ASK_HEALTH ->
                    node.report(NodeStatusReport.Query.NONE).health().write(out);
                case ASK_FORMAT ->
                    node.report(NodeStatusReport.Query.NONE).format().write(out);
                default -> node.report(NodeStatusReport.Query.NONE).state().write(out);
            }
            out.flush();
        } while (request == ASK_REPORT || request == ASK_REPLICATION || request == ASK_CLOCK);
    }

    private void report(DataInputStream in, DataOutputStream out, boolean isAuthenticated, boolean hasReplication)
            throws IOException {
        node.report(new NodeStatusReport.Query(in.readLong(), in.readBoolean())).write(out, hasReplication);
        if (isAuthenticated) {
            ClusterDatagramCipher cipher = sockets.protection().orElseThrow();
            if (sockets.acceptsCallersKeys()) {
                cipher.readKey(in);
            } else {
                ClusterDatagramCipher.skipKey(in);
            }
            cipher.writeKey(out);
        }
    }

    private void give(Socket caller, DataOutputStream out) throws IOException {
        ResyncPinnedFiles pinned = read(node::pin);
        LOGGER.info("another node gets the files of this one: address={}", caller.getInetAddress());
        boolean isWhole = false;
        try {
            out.writeInt(pinned.files().size());
            out.writeLong(pinned.logEnd());
            for (ResyncedNodeFile file : pinned.files()) {
                out.writeUTF(file.name());
                out.writeLong(file.length());
                try (InputStream content = read(file.source()::open)) {
                    copy(content, caller, out, file.length());
                }
            }
        } finally {
            isWhole = pinned.release().getAsBoolean();
        }
        out.writeBoolean(isWhole);
    }

    private void listSeedFiles(DataOutputStream out) throws IOException {
        List<SeedFile> files = read(() -> SeedFile.list(node.journal()));
        out.writeInt(files.size());
        for (SeedFile file : files) {
            file.write(out);
        }
    }

    /** Nothing is pinned, since the broker may be another process. It renames a dropped segment before it overwrites it. */
    private void giveSeedFile(SeedFile file, long[] copied, Socket caller, DataOutputStream out) throws IOException {
        Path path = node.journal().resolve(file.name());
        try (FileChannel content = FileChannel.open(path)) {
            new ChangedBlocks().send(content, copied, out, (block, length) -> copy(block, caller, out, length));
            out.writeBoolean(Files.exists(path));
        } catch (NoSuchFileException e) {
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
    private void copy(InputStream from, Socket caller, DataOutputStream to, long length) throws IOException {
        byte[] chunk = new byte[(int) Math.min(length, CHUNK)];
        for (long left = length; left > 0; left -= Math.min(left, CHUNK)) {
            int wanted = (int) Math.min(left, CHUNK);
            Arrays.fill(chunk, read(() -> from.readNBytes(chunk, 0, wanted)), wanted, (byte) 0);
            // A write has no timeout, and a caller that stops reading would keep the files pinned.
            CompletableFuture<Void> written = new CompletableFuture<>();
            written.orTimeout(STALL_LIMIT_S, TimeUnit.SECONDS).exceptionally(stalled -> {
                end(caller);
                return null;
            });
            try {
                to.write(chunk, 0, wanted);
            } finally {
                written.complete(null);
            }
        }
    }

    private void end(Socket caller) {
        callers.remove(caller);
        try {
            caller.close();
        } catch (IOException e) {
            LOGGER.debug("caller cannot be closed: cause={}", e.getMessage());
        }
    }

    @Override
    public void close() {
        try {
            server.close();
            // The port stays bound until the call that waits on it has returned.
            ClusterNodeThreads.join(acceptor);
        } catch (IOException e) {
            LOGGER.warn("port for other nodes cannot be closed: cause={}", e.getMessage());
        }
        callers.forEach(this::end);
    }
}
