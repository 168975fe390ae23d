package io.epona.cluster.files;

import io.epona.files.FileStatus;
import io.epona.journal.FinishedSegmentCheck;
import io.epona.journal.disk.DurableFileOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An empty node's bootstrap copy of the journal from which its cluster will start. It is kept apart from the node's own
 * journal, because the source broker, the <em>origin</em>, may still go on as a single broker. Each verified and
 * durable segment has an empty marker file. Not thread-safe.
 */
public final class BootstrapDirectory implements CopyTarget<BootstrapFile> {
    private final DurableFileOperations operations;
    private final Path journal;
    private final Path root;
    private final Path files;
    private final Path markers;
    private final Path complete;

    BootstrapDirectory(Path journal, DurableFileOperations operations) {
        this.operations = operations;
        this.journal = journal;
        root = journal.resolveSibling(journal.getFileName() + ".seed");
        files = root.resolve("files");
        markers = root.resolve("verified");
        complete = root.resolve("complete");
    }

    public boolean exists() throws IOException {
        return FileStatus.exists(root);
    }

    /** The incarnation of the source broker that this directory was copied from. Empty while the copy is incomplete. */
    public OptionalLong completedIncarnation() throws IOException {
        byte[] incarnation =
                FileStatus.exists(complete) && FileStatus.exists(files) ? Files.readAllBytes(complete) : new byte[0];
        return incarnation.length == Long.BYTES
                ? OptionalLong.of(ByteBuffer.wrap(incarnation).getLong())
                : OptionalLong.empty();
    }

    /**
     * Deletes the copies of files that are not wanted, and the marker files of outdated copies. The directory then
     * counts as incomplete.
     */
    @Override
    public void retain(List<BootstrapFile> wanted) throws IOException {
        if (!FileStatus.exists(files) || !FileStatus.exists(markers)) {
            operations.createPrivate(files);
            operations.createPrivate(markers);
        }
        if (Files.deleteIfExists(complete)) {
            operations.sync(root);
        }
        Set<Path> verified = new HashSet<>();
        for (BootstrapFile file : wanted) {
            if (has(file)) {
                verified.add(marker(file));
            }
        }
        deleteOthers(markers, verified);
        deleteOthers(files, wanted.stream().map(this::path).collect(Collectors.toSet()));
    }

    private void deleteOthers(Path directory, Set<Path> kept) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.filter(each -> !kept.contains(each)).toList()) {
                Files.delete(file);
            }
        }
        operations.sync(directory);
    }

    @Override
    public boolean has(BootstrapFile file) throws IOException {
        return FileStatus.exists(marker(file)) && FileStatus.exists(path(file));
    }

    private Path path(BootstrapFile file) {
        return files.resolve(file.name());
    }

    private Path marker(BootstrapFile file) {
        return markers.resolve(file.name() + "-" + Long.toHexString(file.version()));
    }

    /**
     * Returns the path to which the caller writes a file that is not verified yet. Any durable earlier copy is moved
     * there, so that its unchanged blocks can be reused. An unfinished draft is not reused: after a failed fsync it may
     * read correctly, so that the next pass would not write what the disk lacks.
     */
    @Override
    public Path draftOf(BootstrapFile file) throws IOException {
        if (FileStatus.exists(path(file))) {
            Files.move(path(file), draft(), StandardCopyOption.REPLACE_EXISTING);
        } else if (FileStatus.isRegularFile(draft())) {
            Files.delete(draft());
        }
        return draft();
    }

    private Path draft() {
        return root.resolve("draft.tmp");
    }

    /** Makes the draft the durable copy of a file, and verifies it if it is a finished segment. */
    @Override
    public void add(BootstrapFile file) throws IOException {
        operations.replace(draft(), path(file));
        if (file.isFinished()) {
            FinishedSegmentCheck.run(files, file.name(), file.recordEnd());
            // If a power loss takes the marker file, the segment is copied again.
            Files.createFile(marker(file));
        }
    }

    /**
     * Verifies the rest of the copy, and records it as complete for an incarnation of the source broker. All files of
     * the source's closed journal must have been added.
     */
    public void complete(long incarnation) throws IOException {
        JournalIntegrityCheck.runOnNewest(files);
        operations.write(
                complete, ByteBuffer.allocate(Long.BYTES).putLong(incarnation).array());
    }

    /** Makes the complete copy the journal of the node, which has none. */
    void install() throws IOException {
        NodeDataDirectories.delete(journal);
        operations.rename(files, journal);
        operations.sync(root);
    }

    public void delete() throws IOException {
        Files.deleteIfExists(complete);
        NodeDataDirectories.delete(root);
    }
}
