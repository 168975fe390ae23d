package io.epona.cluster.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A directory that receives another node's files, and keeps what an interrupted copy has written.
 *
 * @param <F> describes a file of the source
 */
public interface CopyTarget<F> {
    /** Deletes all but the earlier copies of these files. */
    void retain(List<F> wanted) throws IOException;

    /** Whether the copy of a file is known to be complete, so that it need not be compared with the source. */
    default boolean has(F file) throws IOException {
        return false;
    }

    /** Where the caller updates a file. An earlier copy is there, if one exists. */
    Path draftOf(F file) throws IOException;

    /** The draft of this file now equals the source. */
    default void add(F file) throws IOException {
        // The files may also be verified and synced together at the end.
    }
}
