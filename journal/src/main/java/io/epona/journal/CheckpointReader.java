package io.epona.journal;

/** Reads the blocks of a fully verified checkpoint, as they were written. Not thread-safe. */
public interface CheckpointReader {
    /**
     * Advances to the next block.
     *
     * @param block is pointed at it; valid until the next call
     * @return false if there is none
     */
    boolean next(CheckpointBlock block);

    /** The log position from which recovery replays records after the checkpoint. */
    long position();

    /** The size of the checkpoint file. */
    long length();
}
