package io.epona.cluster.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files that a resync has copied so far, by their {@linkplain ResyncedNodeFile#name names}. None is synced or
 * trusted before the end, so a copy that resumes compares each block with the source.
 */
public record ResyncDraft(NodeDataDirectories directory) implements CopyTarget<String> {
    @Override
    public void retain(List<String> wanted) throws IOException {
        directory.createDraft();
        Set<Path> kept = wanted.stream().map(this::draftOf).collect(Collectors.toSet());
        for (Path root : List.of(directory.clusterDraft(), directory.journalDraft())) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path file : all.filter(Files::isRegularFile).toList()) {
                    if (!kept.contains(file)) {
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
}
