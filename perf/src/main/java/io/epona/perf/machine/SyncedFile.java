package io.epona.perf.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A temporary file that is fsynced after each block, and deleted on close. Not thread-safe. */
final class SyncedFile implements AutoCloseable {
    private static final int LENGTH = 16 << 20;
    private static final int FILL_LENGTH = 1 << 20;
    private static final int HOLE_LENGTH = 1 << 30;

    private final Path file;
    private final boolean isHole;
    private final FileChannel channel;
    private final ByteBuffer block;
    private int position;

    private SyncedFile(Path directory, int blockLength, boolean isHole) throws IOException {
        this.isHole = isHole;
        file = Files.createTempFile(directory, "perf-sync", ".tmp");
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
        block = ByteBuffer.allocateDirect(blockLength);
    }

    /** Creates a zero-filled file, so that writes overwrite allocated blocks. */
    static SyncedFile create(Path directory, int blockLength) throws IOException {
        SyncedFile created = new SyncedFile(directory, blockLength, false);
        try {
            created.fill();
            return created;
        } catch (IOException e) {
            created.close();
            throw e;
        }
    }

    /** Creates a sparse file, so that writes allocate blocks. */
    static SyncedFile createHole(Path directory, int blockLength) throws IOException {
        return new SyncedFile(directory, blockLength, true);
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
        if (isHole && position < block.capacity()) {
            channel.truncate(0).write(ByteBuffer.allocate(1), HOLE_LENGTH - 1);
        }
        channel.write(block.clear(), position);
        channel.force(false);
        position = (position + block.capacity()) % ((isHole ? HOLE_LENGTH : LENGTH) - block.capacity());
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            Files.delete(file);
        }
    }
}
