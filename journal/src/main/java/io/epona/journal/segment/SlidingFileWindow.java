package io.epona.journal.segment;

import io.epona.buffer.NioBuffer;
import io.epona.journal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A sliding in-memory window over a file. Bytes beyond the end of the file read as zeros. */
public final class SlidingFileWindow {
    private static final int INITIAL_CAPACITY = 256 * 1024;
    private static final int MAX_GROWTH = 1024 * 1024;

    /** This many bytes are compared in one vectorized call, which is much faster than word by word. */
    private static final int ZEROS_LENGTH = 4096;

    private final ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_LENGTH);
    private final NioBuffer view = new NioBuffer();
    private ByteBuffer bytes;
    private DiskFile file;
    private long start;
    private long end;

    public SlidingFileWindow() {
        this(INITIAL_CAPACITY);
    }

    public SlidingFileWindow(int initialCapacity) {
        allocate(initialCapacity);
    }

    /** The next capacity of a read buffer. Doubling alone could take twice the longest record of direct memory. */
    public static int grownCapacity(int capacity, int needed) {
        return Math.max(needed, capacity + Math.min(capacity, MAX_GROWTH));
    }

    private void allocate(int capacity) {
        bytes = ByteBuffer.allocateDirect(capacity).order(ByteOrder.LITTLE_ENDIAN);
        view.wrap(bytes.duplicate());
    }

    public void open(DiskFile newFile) {
        file = newFile;
        start = 0;
        end = 0;
    }

    /** Makes a range of the file available, and returns its index in {@link #bytes()}. */
    public int require(long offset, int length) throws IOException {
        if (offset < start || offset + length > end) {
            if (length > bytes.capacity()) {
                allocate(grownCapacity(bytes.capacity(), length));
            }
            load(offset);
        }
        return (int) (offset - start);
    }

    private void load(long offset) throws IOException {
        int length = file.read(offset, bytes.clear());
        bytes.clear();
        view.setMemory(length, bytes.capacity() - length, (byte) 0);
        start = offset;
        end = offset + bytes.capacity();
    }

    /** The offset of the last zero word in the run that starts at an offset, as far as one comparison reaches. */
    public long lastZero(long offset) {
        int from = (int) (offset - start);
        int length = Math.min(ZEROS_LENGTH, bytes.capacity() - from);
        bytes.limit(from + length).position(from);
        zeros.limit(length);
        int different = bytes.mismatch(zeros);
        bytes.clear();
        int count = (different < 0 ? length : different) / Long.BYTES;
        return offset + (count - 1L) * Long.BYTES;
    }

    /** The content; position and limit may be changed. */
    public ByteBuffer bytes() {
        return bytes;
    }

    public NioBuffer view() {
        return view;
    }
}
