package io.epona.cluster.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that a resync copies between nodes.
 *
 * @param name with its directory, the same on all nodes
 * @param length the number of bytes to copy
 */
public record ResyncedNodeFile(String name, long length, Source source) {
    /** Opens it. */
    @FunctionalInterface
    public interface Source {
        InputStream open() throws IOException;
    }

    /** One that only grows, or stays. */
    public static ResyncedNodeFile of(String directory, Path file, long length) {
        return new ResyncedNodeFile(directory + "/" + file.getFileName(), length, () -> Files.newInputStream(file));
    }

    /** Reads a short file into memory, so that later changes to the file do not affect the copy. */
    public static ResyncedNodeFile copy(String directory, Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        return new ResyncedNodeFile(
                directory + "/" + file.getFileName(), bytes.length, () -> new ByteArrayInputStream(bytes));
    }
}
