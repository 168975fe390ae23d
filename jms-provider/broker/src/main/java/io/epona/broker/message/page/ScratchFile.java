package io.epona.broker.message.page;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A file that starts empty and need not survive a crash. All methods block. */
public interface ScratchFile {
    /** Fills the buffer with bytes that were written before. */
    void read(long offset, ByteBuffer destination) throws IOException;

    /** Writes all that remains in the buffer, extending the file if necessary. */
    void write(long offset, ByteBuffer source) throws IOException;

    /** Frees the space beyond a length. */
    void truncate(long length) throws IOException;
}
