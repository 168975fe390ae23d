package io.epona.cluster.base;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.files.FileStatus;
import io.epona.journal.disk.DurableFileOperations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest {@link Membership} that a node knows. It is part of the Raft state and not of the journal, so no backup
 * carries it into another cluster. A node without files keeps it in memory until its first resync. Thread-safe.
 */
public final class MembershipStore {
    private static final Logger LOGGER = LoggerFactory.getLogger(MembershipStore.class);

    private final MemberList configured;
    private final Path directory;
    private volatile Membership current;
    private Runnable onChange = () -> {};

    public MembershipStore(MemberList configured, Path directory) {
        this.configured = configured;
        this.directory = directory;
        current = Membership.configured(configured);
    }

    /** The membership file in a node's cluster directory. It does not exist until a membership has been committed. */
    public static Path file(Path directory) {
        return directory.resolve("agreement").resolve("membership");
    }

    /** The {@code cluster.members} with which the node was started. */
    public MemberList configured() {
        return configured;
    }

    /** Returns the latest known membership. Never blocks. */
    public Membership current() {
        return current;
    }

    /** Runs the listener now and after each change, one call at a time. It must not block. */
    public synchronized void listen(Runnable listener) {
        onChange = listener;
        listener.run();
    }

    /**
     * Reads the node's file.
     *
     * @throws NodeResyncRequiredException if it is damaged
     */
    public synchronized void load() throws IOException {
        read(directory).filter(this::isLater).ifPresent(this::publish);
    }

    /** Takes a committed membership, unless a later one is known. It is durable before anybody sees it. */
    public synchronized void adopt(Membership next) throws IOException {
        if (isLater(next)) {
            if (FileStatus.isDirectory(directory)) {
                write(directory, next);
            }
            publish(next);
        }
    }

    /**
     * Writes the current membership into a resync's copy, unless the copy has a later one, so that the resync cannot
     * take the node back to an earlier version. The caller must {@link #load} once it has installed the copy.
     *
     * @throws NodeResyncRequiredException if the copy's file is damaged
     */
    public synchronized void carryOverTo(Path copy) throws IOException {
        if (read(copy).filter(this::isLater).isEmpty() && current.isCommitted()) {
            write(copy, current);
        }
    }

    private boolean isLater(Membership other) {
        return other.version() > current.version();
    }

    private void publish(Membership next) {
        current = next;
        LOGGER.info(
                "membership is in force: version={} members={} target={} stage={}",
                next.version(),
                next.members(),
                next.isChanging() ? next.target() : "none",
                next.stage());
        onChange.run();
    }

    private static Optional<Membership> read(Path directory) throws IOException {
        Path file = file(directory);
        if (!FileStatus.exists(file)) {
            return Optional.empty();
        }
        return Optional.of(ChecksummedFile.read(file)
                .map(Membership::parse)
                .orElseThrow(() -> new NodeResyncRequiredException(
                        NodeResyncReason.RAFT_STATE_LOST, "membership file is damaged: file=" + file)));
    }

    private static void write(Path directory, Membership membership) throws IOException {
        new DurableFileOperations().create(file(directory).getParent());
        ChecksummedFile.write(file(directory), membership.text());
    }
}
