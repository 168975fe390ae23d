package io.epona.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A local Maven repository made of symbolic links: {@code io/epona} leads to the artifacts of this build, everything
 * else to the user's repository. So an example never sees or installs another Epona, and a library is downloaded once.
 * Maven's chained local repositories would neither hide an installed Epona nor keep the downloads.
 */
final class RepositoryOverlay implements AutoCloseable {
    private static final Path EPONA = Path.of("io", "epona");

    private final Path directory;
    private final Path userRepository;

    /** @param staged a repository that holds the artifacts of this build */
    RepositoryOverlay(Path directory, Path staged, Path userRepository) throws IOException {
        this.directory = directory;
        this.userRepository = userRepository;
        Files.createDirectories(directory.resolve(EPONA.getParent()));
        Files.createSymbolicLink(directory.resolve(EPONA), staged.resolve(EPONA));
        linkEntriesOf(userRepository);
        linkEntriesOf(userRepository.resolve(EPONA.getParent()));
    }

    Path directory() {
        return directory;
    }

    private void linkEntriesOf(Path parent) throws IOException {
        try (Stream<Path> entries = Files.list(Files.createDirectories(parent))) {
            for (Path entry : entries.toList()) {
                Path link = directory.resolve(userRepository.relativize(entry));
                if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                    Files.createSymbolicLink(link, entry);
                }
            }
        }
    }

    /** Moves the downloads of groups that had no link into the user's repository, and deletes the overlay. */
    @Override
    public void close() throws IOException {
        List<Path> childrenFirst;
        try (Stream<Path> entries = Files.walk(directory)) {
            childrenFirst = entries.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path entry : childrenFirst) {
            if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
                moveToUserRepository(entry);
            } else {
                Files.delete(entry);
            }
        }
    }

    /** In two steps: a move between file systems is a copy, and other builds must not see half a file. */
    private void moveToUserRepository(Path file) throws IOException {
        Path target = userRepository.resolve(directory.relativize(file));
        Path partial = Files.createTempFile(Files.createDirectories(target.getParent()), "download", ".part");
        Files.move(file, partial, StandardCopyOption.REPLACE_EXISTING);
        Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
    }
}
