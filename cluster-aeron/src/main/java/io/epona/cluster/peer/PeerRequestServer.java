package io.epona.cluster.peer;

import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.files.BootstrapFile;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.net.InterNodeTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TCP port on which a node reports its state to the others and gives them its files. A request is {@link #MAGIC},
 * {@link #VERSION} and its code. The codes 1 to 3 are retired. Thread-safe.
 */
public final class PeerRequestServer implements AutoCloseable {
    static final int MAGIC = 0x45504E44;
    static final int VERSION = 1;
    static final int ASK_FORMAT = 4;

    /** Exchanges the datagram keys too if it comes over TLS. The connection stays open for the next request. */
    static final int ASK_REPORT = 5;

    /** A copy of this node's files has failed its verification. */
    public static final int ASK_SCRUB = 6;

    /** Precedes the first {@link #ASK_REPORT} of a connection. The response is a report's magic number. */
    static final int ASK_REPLICATION = 7;

    /** The response is {@link #CLOCK_MAGIC} and the wall clock in milliseconds. The connection stays open. */
    static final int ASK_CLOCK = 8;

    /** The response is a {@link MemberListReport}. It exchanges no keys, since the caller may be no member any more. */
    static final int ASK_MEMBER_LIST = 9;

    /** The response is a {@link MembershipReport}. A former member may ask this, and nothing else. */
    static final int ASK_MEMBERSHIP = 10;

    /** The response is a {@link BootstrapStatus}. */
    static final int ASK_BOOTSTRAP = 11;

    /** The response is a count, and each {@link BootstrapFile} of the journal. */
    static final int ASK_BOOTSTRAP_FILES = 12;

    /**
     * Followed by a {@link BootstrapFile}. The response is its {@link ChangedBlocks}, and whether the journal still has
     * it.
     */
    static final int ASK_BOOTSTRAP_FILE = 13;

    /**
     * Pins the node's files while the connection stays open. The response is {@link #PIN_MAGIC}, their count, the end
     * of the Raft log, and each name and length.
     */
    public static final int ASK_PIN = 14;

    /** Followed by the name of a pinned file. The response is its {@link ChangedBlocks}. */
    static final int ASK_PINNED_FILE = 15;

    /** The response is whether the pinned files have stayed as they were. */
    static final int ASK_RELEASE = 16;

    /**
     * Makes a node that is no member yet echo probes on its UDP ports while the connection stays open. The response is
     * {@link #UDP_MAGIC}, and a problem or an empty string.
     */
    static final int ASK_UDP_ECHO = 17;

    /** Like {@link #ASK_UDP_ECHO}, and the node also probes the ports of the other members. */
    static final int ASK_UDP_PROBE = 18;

    /**
     * Followed by a position in the Raft log. The response is {@link #ENTRY_MAGIC}, and whether the node's log proves
     * that no entry ends there.
     */
    static final int ASK_ENTRY = 19;

    static final int ENTRY_MAGIC = 0x454E5452;
    static final int UDP_MAGIC = 0x55445053;
    static final int PIN_MAGIC = 0x50494E53;

    static final int CLOCK_MAGIC = 0x434C434B;

    private static final Logger LOGGER = LoggerFactory.getLogger(PeerRequestServer.class);
    private static final int REQUEST_TIMEOUT_MS = 10_000;
    private static final int MAX_CALLERS = 32;

    private final ServerSocket server;
    private final ClusterSocketFactory sockets;
    private final Node node;
    private final ChangedConditionLogger rejectionLogger = new ChangedConditionLogger();
    private final Set<Socket> callers = ConcurrentHashMap.newKeySet();
    private final Thread acceptor = ClusterNodeThreads.daemon("epona-node-port", this::accept);

    /** The node that is asked. Any thread. */
    public interface Node {
        NodeStatusReport report(NodeStatusReport.Query query) throws IOException;

        MemberListReport memberList() throws IOException;

        MembershipReport membershipReport() throws IOException;

        ResyncPinnedFiles pin() throws IOException;

        void scrub();

        /** Whether its Raft log proves that no entry ends at this position. Reads the log. */
        default boolean lacksEntryEndingAt(long position) throws IOException {
            return false;
        }

        /** A caller that has polled this node's reports has closed its connection. May block. */
        default void onPollerClosed() {}

        BootstrapStatus bootstrapStatus();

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
    public static PeerRequestServer open(ClusterSocketFactory sockets, Node node) throws IOException {
        sockets.awaitOwnName(own -> PeerConnection.format(own).isPresent());
        PeerRequestServer peerRequestServer = new PeerRequestServer(sockets.listen(), sockets, node);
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
        try (PeerSession session = new PeerSession(caller, socket, input, sockets, node)) {
            boolean isOpen = true;
            while (isOpen) {
                isOpen = session.serveNext();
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
