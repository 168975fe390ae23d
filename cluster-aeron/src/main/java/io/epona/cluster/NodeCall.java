package io.epona.cluster;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks another node's {@link NodePort}. */
final class NodeCall implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeCall.class);
    private static final int CONNECT_TIMEOUT_MS = 500;
    /** One whose process stands still takes the call and does not answer: whoever asks may be needed for a majority. */
    private static final int STATE_TIMEOUT_MS = 1_000;

    private static final int FILES_TIMEOUT_MS = 10_000;
    private static final int MAX_FILES = 1_000_000;
    private static final int BUFFER_LENGTH = 256 * 1024;
    private static final Pattern NAME = Pattern.compile("(journal|agreement|archive)/[A-Za-z0-9-][A-Za-z0-9.-]*");

    private final Socket socket = new Socket();
    private final DataInputStream in;

    private NodeCall(ClusterMember member, int request) throws IOException {
        boolean isOpen = false;
        try {
            socket.connect(new InetSocketAddress(member.host(), member.port()), CONNECT_TIMEOUT_MS);
            socket.setSoTimeout(request == NodePort.ASK_FILES ? FILES_TIMEOUT_MS : STATE_TIMEOUT_MS);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(NodePort.MAGIC);
            out.writeByte(NodePort.VERSION);
            out.writeByte(request);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_LENGTH));
            isOpen = true;
        } finally {
            if (!isOpen) {
                socket.close();
            }
        }
    }

    /** How a node is; empty if it does not answer. */
    static Optional<NodeState> state(ClusterMember member) {
        try (NodeCall call = new NodeCall(member, NodePort.ASK_STATE)) {
            return Optional.of(NodeState.read(call.in));
        } catch (IOException e) {
            LOGGER.debug("node does not answer: member={} cause={}", member, e.getMessage());
            return Optional.empty();
        }
    }

    /** How its machine is; null if it does not answer. */
    static NodeHealth health(ClusterMember member) {
        try (NodeCall call = new NodeCall(member, NodePort.ASK_HEALTH)) {
            return NodeHealth.read(call.in);
        } catch (IOException e) {
            LOGGER.debug("node does not answer: member={} cause={}", member, e.getMessage());
            return null;
        }
    }

    /** The effects versions that a node advertises; empty if it does not respond. */
    static Optional<NodeFormat> format(ClusterMember member) {
        try (NodeCall call = new NodeCall(member, NodePort.ASK_FORMAT)) {
            return Optional.of(NodeFormat.read(call.in));
        } catch (IOException e) {
            LOGGER.debug("node does not answer: member={} cause={}", member, e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Fetches the files of a node.
     *
     * @param drafts where they go
     * @return how far they reach in the common log
     */
    static long fetch(ClusterMember member, NodeDrafts drafts) throws IOException {
        try (NodeCall call = new NodeCall(member, NodePort.ASK_FILES)) {
            int count = call.in.readInt();
            long logEnd = call.in.readLong();
            if (count < 0 || count > MAX_FILES) {
                throw new IOException("node gives an impossible number of files: member=" + member + " count=" + count);
            }
            for (int i = 0; i < count; i++) {
                call.fetchFile(drafts);
            }
            if (!call.in.readBoolean()) {
                throw new IOException("node has changed its files meanwhile: member=" + member);
            }
            return logEnd;
        } catch (EOFException e) {
            throw new IOException("node has ended its answer: member=" + member, e);
        }
    }

    private void fetchFile(NodeDrafts drafts) throws IOException {
        String name = in.readUTF();
        if (!NAME.matcher(name).matches()) {
            throw new IOException("node gives a file with an impossible name: name=" + name);
        }
        long length = in.readLong();
        Path file = drafts.path(name);
        try (DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file), BUFFER_LENGTH))) {
            byte[] chunk = new byte[BUFFER_LENGTH];
            for (long left = length; left > 0; left -= Math.min(left, chunk.length)) {
                int part = (int) Math.min(left, chunk.length);
                in.readFully(chunk, 0, part);
                out.write(chunk, 0, part);
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
