package io.epona.tools.inspect;

import io.epona.broker.message.page.ScratchFile;
import io.epona.broker.message.page.TemporaryScratchFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The page file of a tool. Tools run when the data directory is read-only or its disk is full, and the temporary
 * directory often shares that disk. So if a write fails, the whole file moves to the next directory that takes it. The
 * operating system deletes it, even if the process is killed. Not thread-safe.
 */
public final class ToolPageFile implements ScratchFile, AutoCloseable {
    private static final int COPY_LENGTH = 64 * 1024;

    private final Deque<Path> untried;
    private TemporaryScratchFile file;
    private long length;

    /** @param directories in order of preference, at least one */
    ToolPageFile(List<Path> directories) {
        untried = new ArrayDeque<>(directories);
        file = new TemporaryScratchFile(untried.remove());
    }

    /** Where tools keep scratch files, in order of preference. The last one is in memory, but outside the heap. */
    public static List<Path> directories() {
        return Stream.concat(
                        Stream.of(Path.of(System.getProperty("java.io.tmpdir"))),
                        Stream.of(Path.of("/var/tmp"), Path.of("/dev/shm")).filter(Files::isWritable))
                .distinct()
                .toList();
    }

    @Override
    public void read(long offset, ByteBuffer destination) throws IOException {
        file.read(offset, destination);
    }

    @Override
    public void write(long offset, ByteBuffer source) throws IOException {
        while (true) {
            try {
                file.write(offset, source.duplicate());
                length = Math.max(length, offset + source.remaining());
                source.position(source.limit());
                return;
            } catch (IOException e) {
                move(e);
            }
        }
    }

    /** Throws the cause if no directory takes the file, which then stays valid where it is. */
    private void move(IOException cause) throws IOException {
        while (!untried.isEmpty()) {
            TemporaryScratchFile copy = new TemporaryScratchFile(untried.remove());
            try {
                copyTo(copy);
                file.close();
                file = copy;
                return;
            } catch (IOException e) {
                copy.close();
                cause.addSuppressed(e);
            }
        }
        throw cause;
    }

    private void copyTo(ScratchFile copy) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(COPY_LENGTH);
        for (long offset = 0; offset < length; offset += COPY_LENGTH) {
            file.read(offset, block.clear().limit((int) Math.min(COPY_LENGTH, length - offset)));
            copy.write(offset, block.flip());
        }
    }

    @Override
    public void truncate(long newLength) throws IOException {
        length = Math.min(length, newLength);
        file.truncate(newLength);
    }

    @Override
    public void close() {
        untried.clear();
        file.close();
    }
}
