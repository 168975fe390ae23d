package io.epona.journal;

import org.agrona.DirectBuffer;

/**
 * Accepts the blocks of a checkpoint and writes them in the background. A checkpoint that cannot be written is logged
 * and discarded, and the previous one stays; it never fails the journal. Owner thread only; no method blocks.
 */
public interface CheckpointWriter {
    /** The maximum block size, slightly more than the largest record. */
    int MAX_BLOCK_LENGTH = 33 * 1024 * 1024;

    /** Whether so much is waiting to be written that the caller should continue later. */
    boolean isSaturated();

    /**
     * Adds a copy of a block.
     *
     * @param length 1 to {@link #MAX_BLOCK_LENGTH}
     * @throws IllegalArgumentException if the length is out of range
     * @throws IllegalStateException after {@link #commit} or {@link #abandon}
     */
    void write(DirectBuffer buffer, int offset, int length);

    /**
     * Completes the checkpoint. It atomically replaces the previous one once it, and everything appended before this
     * call, is synced.
     */
    void commit();

    /** Discards the checkpoint; the previous one stays. Does nothing after {@link #commit}. */
    void abandon();

    /** Whether background work has ended: the checkpoint is in place, was abandoned or has failed. */
    boolean isDone();

    /** Why it could not be written, or null. */
    Throwable failure();

    /**
     * After a failure, the milliseconds until the owner should begin another checkpoint. 0 if it should wait until one
     * is due anyway, as on a full disk.
     */
    default long retryDelayMs() {
        return 0;
    }

    /** The file size of what has been added so far. */
    long length();
}
