package io.epona.perf.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A temporary file that is fsynced after each block, and deleted on close. Not thread-safe. */
final class FsyncProbeFile implements AutoCloseable {
    private static final int LENGTH = 16 << 20;
    private static final int FILL_LENGTH = 1 << 20;
    private static final int HOLE_LENGTH = 1 << 30;

    private final Path file;
    private final boolean isSparse;
    private final FileChannel channel;
    private final ByteBuffer block;
    private int position;

    private FsyncProbeFile(Path directory, int blockLength, boolean isSparse) throws IOException {
        this.isSparse = isSparse;
        file = Files.createTempFile(directory, "perf-sync", ".tmp");
        // For Ctrl-C. An open file without a name would not be fsynced in the same way on every file system.
        file.toFile().deleteOnExit();
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
        block = ByteBuffer.allocateDirect(blockLength);
    }

    /** Creates a zero-filled file, so that writes overwrite allocated blocks. */
    static FsyncProbeFile create(Path directory, int blockLength) throws IOException {
        FsyncProbeFile created = new FsyncProbeFile(directory, blockLength, false);
        try {
            created.fill();
            return created;
        } catch (IOException e) {
            created.close();
            throw e;
        }
    }

    /** Creates a sparse file, so that writes allocate blocks. */
    static FsyncProbeFile createSparse(Path directory, int blockLength) throws IOException {
        return new FsyncProbeFile(directory, blockLength, true);
    }

    private void fill() throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(FILL_LENGTH);
        for (int filled = 0; filled < LENGTH; filled += FILL_LENGTH) {
            channel.write(zeros.clear(), filled);
        }
        channel.force(true);
    }

    /** Writes the next block and returns once it is durable. */
    void write() throws IOException {
        if (isSparse && position < block.capacity()) {
            channel.truncate(0).write(ByteBuffer.allocate(1), HOLE_LENGTH - 1);
        }
        channel.write(block.clear(), position);
        channel.force(false);
        position = (position + block.capacity()) % ((isSparse ? HOLE_LENGTH : LENGTH) - block.capacity());
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            Files.delete(file);
        }
    }
}
