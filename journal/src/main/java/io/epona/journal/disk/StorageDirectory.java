package io.epona.journal.disk;

import java.io.IOException;
import java.util.List;

/**
 * One directory of files. Any thread may call any method; methods block for as long as the file system does.
 *
 * <p>Creating, renaming and deleting survive a crash only after {@link #sync()}.
 */
public interface StorageDirectory {
    /** Names of the plain files, in no order. */
    List<String> list() throws IOException;

    /** Opens a file for reading and writing, creating it empty if it does not exist. */
    DiskFile open(String name) throws IOException;

    /** Opens a file that exists for reading. */
    DiskFile openToRead(String name) throws IOException;

    /** Atomically renames a file, replacing the target if it exists. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file that exists. */
    void delete(String name) throws IOException;

    /** Like {@link #delete}, without holding up the volume's fsyncs. An open reader may see the file shrink. */
    default void deleteGradually(String name) throws IOException {
        delete(name);
    }

    /** Makes all creations, renames and deletions so far durable. */
    void sync() throws IOException;

    /** Bytes that may still be written, as far as the file system knows. */
    long usableSpace() throws IOException;

    /** Whether the file system may have a quota that {@link #usableSpace} does not show. */
    default boolean mayHaveQuota() throws IOException {
        return false;
    }

    /** The file system type, as the operating system names it. */
    String type() throws IOException;

    /** The location, for log and error messages. */
    @Override
    String toString();
}
