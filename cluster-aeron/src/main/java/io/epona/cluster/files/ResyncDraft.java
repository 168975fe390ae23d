package io.epona.cluster.files;

import io.epona.files.FileStatus;
import io.epona.journal.disk.DurableFileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files that a resync has copied so far, by their {@linkplain ResyncedNodeFile#name names}. None is synced or
 * trusted before the end, so a copy that resumes compares each block with the source. For one attempt; not thread-safe.
 */
public final class ResyncDraft implements CopyTarget<String> {
    private final NodeDataDirectories directory;

    /** The files that an earlier attempt has left. */
    private final List<Path> reused = new ArrayList<>();

    public ResyncDraft(NodeDataDirectories directory) {
        this.directory = directory;
    }

    @Override
    public void retain(List<String> wanted) throws IOException {
        directory.createDraft();
        Set<Path> kept = wanted.stream().map(this::draftOf).collect(Collectors.toSet());
        for (Path root : List.of(directory.clusterDraft(), directory.journalDraft())) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path file : all.toList()) {
                    boolean isFile = FileStatus.isRegularFile(file);
                    if (isFile && kept.contains(file)) {
                        reused.add(file);
                    } else if (isFile) {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    @Override
    public Path draftOf(String name) {
        return directory.stagingPath(name);
    }

    /**
     * Makes the complete copy durable, so that its verification sees what the disk has. The files of an earlier attempt
     * are written again: after a failed fsync, blocks that equal the source's may be only in the page cache.
     */
    public void sync() throws IOException {
        for (Path file : reused) {
            DurableFileOperations.rewrite(file, 0, Long.MAX_VALUE);
        }
        directory.syncDraft();
    }
}
