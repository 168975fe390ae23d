package io.epona.cluster.files;

import io.epona.journal.FinishedSegmentCheck;
import io.epona.journal.disk.DurableFileOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
public final class SeedDirectory implements CopyTarget<SeedFile> {
    private final DurableFileOperations operations;
    private final Path journal;
    private final Path root;
    private final Path files;
    private final Path marks;
    private final Path complete;

    SeedDirectory(Path journal, DurableFileOperations operations) {
        this.operations = operations;
        this.journal = journal;
        root = journal.resolveSibling(journal.getFileName() + ".seed");
        files = root.resolve("files");
        marks = root.resolve("verified");
        complete = root.resolve("complete");
    }

    public boolean exists() {
        return Files.exists(root);
    }

    /** The incarnation of the source broker that this directory was copied from. Empty while the copy is incomplete. */
    public OptionalLong completedRun() throws IOException {
        byte[] run = Files.exists(complete) && Files.exists(files) ? Files.readAllBytes(complete) : new byte[0];
        return run.length == Long.BYTES ? OptionalLong.of(ByteBuffer.wrap(run).getLong()) : OptionalLong.empty();
    }

    /**
     * Deletes the copies of files that are not wanted, and the marker files of outdated copies. The directory then
     * counts as incomplete.
     */
    @Override
    public void retain(List<SeedFile> wanted) throws IOException {
        if (!Files.exists(files) || !Files.exists(marks)) {
            operations.createPrivate(files);
            operations.createPrivate(marks);
        }
        if (Files.deleteIfExists(complete)) {
            operations.sync(root);
        }
        List<SeedFile> kept = wanted.stream().filter(this::has).toList();
        deleteOthers(marks, kept.stream().map(this::mark).collect(Collectors.toSet()));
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
    public boolean has(SeedFile file) {
        return Files.exists(mark(file)) && Files.exists(path(file));
    }

    private Path path(SeedFile file) {
        return files.resolve(file.name());
    }

    private Path mark(SeedFile file) {
        return marks.resolve(file.name() + "-" + Long.toHexString(file.version()));
    }

    /**
     * Returns the path to which the caller writes a file that is not verified yet. Any earlier copy is moved there, so
     * that its unchanged blocks can be reused.
     */
    @Override
    public Path draftOf(SeedFile file) throws IOException {
        if (Files.exists(path(file))) {
            Files.move(path(file), draft(), StandardCopyOption.REPLACE_EXISTING);
        }
        return draft();
    }

    private Path draft() {
        return root.resolve("draft.tmp");
    }

    /** Makes the draft the durable copy of a file, and verifies it if it is a finished segment. */
    @Override
    public void add(SeedFile file) throws IOException {
        try {
            operations.replace(draft(), path(file));
        } catch (IOException e) {
            // After a failed fsync the draft may read correctly, so the next pass would not write what the disk lacks.
            Files.deleteIfExists(draft());
            throw e;
        }
        if (file.isFinished()) {
            FinishedSegmentCheck.run(files, file.name(), file.recordEnd());
            // If a power loss takes the mark, the segment is copied again.
            Files.createFile(mark(file));
        }
    }

    /**
     * Verifies the rest of the copy, and records it as complete for an incarnation of the source broker. All files of
     * the source's closed journal must have been added.
     */
    public void complete(long run) throws IOException {
        JournalIntegrityCheck.runOnNewest(files);
        operations.write(complete, ByteBuffer.allocate(Long.BYTES).putLong(run).array());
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
