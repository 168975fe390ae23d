package io.epona.consensus;

import java.io.IOException;
import org.agrona.DirectBuffer;

/**
 * Writes the Raft log in place of Aeron's archive, in the same format. It serves one recording session after another.
 * All calls come from the archive's thread.
 */
public interface LogRecorder {
    /** Prepares to append at a position, which lies in the file that begins at {@code segmentBase}. */
    void open(long recordingId, long segmentBase, int segmentLength, long position) throws IOException;

    /** How many bytes {@link #append} can take now. */
    int room();

    /** Copies consecutive data frames, or the header of one padding frame. */
    void append(DirectBuffer frames, int offset, int length);

    /** Begins to write what was appended, and returns the position up to which the log is synced. */
    long flush() throws IOException;

    /** Waits until all that was appended is synced, and returns that position. */
    long awaitSynced() throws IOException;

    /** Closes the file, after any write that is under way. */
    void close();
}
