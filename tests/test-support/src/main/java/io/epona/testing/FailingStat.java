package io.epona.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Makes the real file system fail to examine a file or directory, until it is closed. A symbolic link to itself takes
 * the file's place, for which {@link Files#exists} returns false as it does after an I/O error.
 */
public final class FailingStat implements AutoCloseable {
    private final Path file;
    private final Path aside;

    /** @param scratch a directory on the same file system, which keeps the file meanwhile */
    public FailingStat(Path file, Path scratch) throws IOException {
        this.file = file;
        aside = Files.move(file, scratch.resolve(file.getFileName() + ".aside"));
        Files.createSymbolicLink(file, file.getFileName());
    }

    /** Puts the file back. Fails if it has been replaced or deleted. */
    @Override
    public void close() throws IOException {
        if (!Files.isSymbolicLink(file)) {
            throw new AssertionError("file was taken for absent: file=" + file);
        }
        Files.delete(file);
        Files.move(aside, file);
    }
}
