package io.epona.cluster;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a node tells others how it is, and gives them its files. What concerns messages, nodes at work say through Aeron.
 * Thread-safe.
 */
final class NodePort implements AutoCloseable {
    static final int MAGIC = 0x45504E44;
    static final int VERSION = 1;
    static final int ASK_STATE = 1;
    static final int ASK_FILES = 2;
    /** Earlier versions answer as to {@link #ASK_STATE}. */
    static final int ASK_HEALTH = 3;
    /** Likewise. */
    static final int ASK_FORMAT = 4;

    private static final Logger LOGGER = LoggerFactory.getLogger(NodePort.class);
    private static final int ASK_TIMEOUT_MS = 5_000;
    private static final int MAX_CALLERS = 16;
    private static final int CHUNK = 256 * 1024;

    private final ServerSocket server;
    private final Node node;
    private final Notice stranger = new Notice();
    private final Set<Socket> callers = ConcurrentHashMap.newKeySet();

    /** The node that is asked. Any thread. */
    interface Node {
        NodeState state() throws IOException;

        default NodeHealth health() {
            return NodeHealth.UNKNOWN;
        }

        NodeFormat format();

        /** Keeps its files as they are until {@link #release}. */
        Held hold() throws IOException;

        /** Whether they were kept until now. */
        boolean release() throws IOException;
    }

    /**
     * The files of a node.
     *
     * @param logEnd how far they reach in the common log
     */
    record Held(List<NodeFile> files, long logEnd) {}

    private NodePort(ServerSocket server, Node node) {
        this.server = server;
        this.node = node;
    }

    /** Listens for others. */
    static NodePort open(ClusterMember own, Node node) throws IOException {
        InetAddress host = new InetSocketAddress(own.host(), own.port()).getAddress();
        if (host == null) {
            throw new IOException("host name of this node is not known: member=" + own);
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
        NodePort port = new NodePort(server, node);
        start(port::accept);
        return port;
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "epona-node-port");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket caller = server.accept();
                callers.add(caller);
                if (callers.size() > MAX_CALLERS || server.isClosed()) {
                    end(caller);
                } else {
                    start(() -> answer(caller));
                }
            } catch (IOException e) {
                // The port was closed, or the caller has gone before it was heard.
                LOGGER.debug("no caller: cause={}", e.getMessage());
            }
        }
    }

    private void answer(Socket caller) {
        try {
            caller.setSoTimeout(ASK_TIMEOUT_MS);
            DataInputStream in = new DataInputStream(caller.getInputStream());
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(caller.getOutputStream(), CHUNK));
            if (in.readInt() != MAGIC || in.readUnsignedByte() != VERSION) {
                if (stranger.isDue(caller.getInetAddress().toString())) {
                    LOGGER.warn("caller is no node of this version: address={}", caller.getRemoteSocketAddress());
                }
                return;
            }
            switch (in.readUnsignedByte()) {
                case ASK_FILES -> give(out);
                case ASK_HEALTH -> node.health().write(out);
                case ASK_FORMAT -> node.format().write(out);
                default -> node.state().write(out);
            }
            out.flush();
        } catch (IOException e) {
            LOGGER.debug("caller got no answer: address={} cause={}", caller.getRemoteSocketAddress(), e.getMessage());
        } finally {
            end(caller);
        }
    }

    private void give(DataOutputStream out) throws IOException {
        Held held = node.hold();
        LOGGER.info("another node gets the files of this one");
        boolean isWhole = false;
        try {
            out.writeInt(held.files().size());
            out.writeLong(held.logEnd());
            for (NodeFile file : held.files()) {
                out.writeUTF(file.name());
                out.writeLong(file.length());
                try (InputStream content = file.source().open()) {
                    copy(content, out, file.length());
                }
            }
        } finally {
            isWhole = node.release();
        }
        out.writeBoolean(isWhole);
    }

    /** Copies so many bytes; a file that ends earlier reads as if zeros followed. */
    static void copy(InputStream from, DataOutputStream to, long length) throws IOException {
        byte[] chunk = new byte[CHUNK];
        long left = length;
        while (left > 0) {
            int wanted = (int) Math.min(left, chunk.length);
            int read = from.readNBytes(chunk, 0, wanted);
            if (read < wanted) {
                java.util.Arrays.fill(chunk, read, wanted, (byte) 0);
            }
            to.write(chunk, 0, wanted);
            left -= wanted;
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
        } catch (IOException e) {
            LOGGER.warn("port for other nodes cannot be closed: cause={}", e.getMessage());
        }
        callers.forEach(this::end);
    }
}
