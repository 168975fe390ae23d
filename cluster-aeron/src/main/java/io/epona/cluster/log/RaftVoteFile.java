package io.epona.cluster.log;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.files.FileStatus;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.journal.disk.PrivateFileModes;
import io.epona.shaded.io.aeron.cluster.NodeStateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.concurrent.SystemEpochClock;

/** The latest term in which a node has voted or stood for election. Only while Aeron is not running. */
public final class RaftVoteFile {
    /** The value of a node that has never voted. */
    public static final long NONE = -1;

    private RaftVoteFile() {}

    /**
     * Reads it; {@link #NONE} if there is no file.
     *
     * @throws NodeResyncRequiredException if the file is damaged
     * @throws IOException if it cannot be opened, as on a read-only file system; that is no damage
     */
    public static long read(Path directory) throws IOException {
        Path agreement = RaftLogStartupRepair.agreement(directory);
        Path path = agreement.resolve(NodeStateFile.FILENAME);
        if (!FileStatus.exists(path)) {
            return NONE;
        }
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)
                .close();
        try (NodeStateFile file = new NodeStateFile(agreement.toFile(), false, 0)) {
            return file.candidateTerm().candidateTermId();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (IOException | RuntimeException e) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.RAFT_STATE_LOST, "vote file is damaged: cause=" + e, e);
        }
    }

    /**
     * Keeps the node from voting in this term and earlier ones. Creates the file if need be, and returns when it is
     * durable.
     */
    public static void raise(Path directory, long term) throws IOException {
        Path agreement = RaftLogStartupRepair.agreement(directory);
        DurableFileOperations operations = new DurableFileOperations();
        if (!FileStatus.exists(agreement.resolve(NodeStateFile.FILENAME))) {
            // Aeron would create it in place and not sync the directory: a power loss could take the first vote.
            Path draft = PrivateFileModes.createDirectories(directory.resolve("vote.tmp"));
            Files.deleteIfExists(draft.resolve(NodeStateFile.FILENAME));
            new NodeStateFile(draft.toFile(), true, 1).close();
            operations.create(agreement);
            operations.replace(draft.resolve(NodeStateFile.FILENAME), agreement.resolve(NodeStateFile.FILENAME));
            Files.delete(draft);
        }
        try (NodeStateFile file = new NodeStateFile(agreement.toFile(), false, 1)) {
            file.proposeMaxCandidateTermId(term, 0, SystemEpochClock.INSTANCE.time());
        }
    }
}
