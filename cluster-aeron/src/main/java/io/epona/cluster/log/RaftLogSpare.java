package io.epona.cluster.log;

import io.aeron.logbuffer.FrameDescriptor;
import io.epona.journal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Prepares the Raft log's next file step by step, so that all its blocks are written, and nothing in it can pass for a
 * frame.
 *
 * <p>A frame's header names its position, by Aeron's term id and term offset. The headers in a recycled file name
 * earlier positions than the file will have. But a message's body may contain anything, such as a header for a later
 * position with a correct checksum, and a torn write could end just before it. Such a part is overwritten with zeros.
 * For one thread.
 */
public final class RaftLogSpare implements Closeable {
    /** A commit may queue behind one step: half a millisecond at 125 MiB/s. */
    static final int STEP_LENGTH = 64 * 1024;

    private static final int MIN_FREE_FILES = 16;
    private static final byte[] ZEROS = new byte[STEP_LENGTH];

    private final DiskFile file;
    private final Layout layout;
    private final boolean isRecycled;
    private final byte[] window = new byte[STEP_LENGTH];
    private final AeronFrame frame = new AeronFrame(window);
    private int firstTermId;
    private int preparedLength;

    /** The sizes of the log's files, and of Aeron's term buffers. */
    public record Layout(int segmentLength, int termLength) {}

    RaftLogSpare(DiskFile file, Layout layout, boolean isRecycled) {
        this.file = file;
        this.layout = layout;
        this.isRecycled = isRecycled;
    }

    /** Whether zeros may take a file's space, before the node's disk budget has been applied. */
    static boolean isAffordable(long usableSpace, int segmentLength) {
        return usableSpace >= (long) MIN_FREE_FILES * segmentLength;
    }

    boolean isRecycled() {
        return isRecycled;
    }

    /** Prepares the next part, of this many bytes, with one fsync at most. Returns how much of the file is ready. */
    int step(int length) throws IOException {
        boolean isChanged = false;
        for (int end = preparedLength + length; preparedLength < end; preparedLength += STEP_LENGTH) {
            if (!isRecycled || !canStay()) {
                file.write(preparedLength, ByteBuffer.wrap(ZEROS));
                isChanged = true;
            }
        }
        if (isChanged) {
            file.force();
        }
        return preparedLength;
    }

    private boolean canStay() throws IOException {
        // Zeros may be a hole, such as the end of a file that was sparse.
        if (file.read(preparedLength, ByteBuffer.wrap(window)) < STEP_LENGTH || Arrays.equals(window, ZEROS)) {
            return false;
        } else if (preparedLength == 0) {
            frame.moveTo(0);
            firstTermId = frame.termId();
        }
        int termId = firstTermId + preparedLength / layout.termLength();
        int termOffset = preparedLength % layout.termLength();
        for (int offset = 0; offset < STEP_LENGTH; offset += FrameDescriptor.FRAME_ALIGNMENT) {
            frame.moveTo(offset);
            if (frame.termOffset() == termOffset + offset && frame.termId() - termId > 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
