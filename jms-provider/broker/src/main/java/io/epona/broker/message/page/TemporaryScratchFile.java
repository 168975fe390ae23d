package io.epona.broker.message.page;

import io.epona.journal.disk.PrivateFileModes;
import io.epona.logging.AsyncLogger;
import io.epona.logging.FileErrors;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/**
 * A scratch file that is created by its first write. The operating system deletes it when it is closed or the process
 * dies; on Unix it has no name even while it is open. Thread-safe.
 */
public final class TemporaryScratchFile implements ScratchFile, AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(TemporaryScratchFile.class);

    private final Path directory;
    private Path path;
    private FileChannel channel;
    private boolean isClosed;

    /** @param directory must exist by the first write */
    public TemporaryScratchFile(Path directory) {
        this.directory = directory;
        this.path = directory;
    }

    private synchronized FileChannel channel() throws IOException {
        if (isClosed) {
            throw new ClosedChannelException();
        } else if (channel == null) {
            path = directory.resolve("queue-pages-" + UUID.randomUUID() + ".tmp");
            channel = PrivateFileModes.open(
                    path,
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        return channel;
    }

    @Override
    public void read(long offset, ByteBuffer destination) throws IOException {
        try {
            for (long at = offset; destination.hasRemaining(); ) {
                int count = channel().read(destination, at);
                if (count < 0) {
                    throw new EOFException("file is truncated");
                }
                at += count;
            }
        } catch (IOException e) {
            throw FileErrors.of("read", path, e);
        }
    }

    @Override
    public void write(long offset, ByteBuffer source) throws IOException {
        try {
            for (long at = offset; source.hasRemaining(); ) {
                at += channel().write(source, at);
            }
        } catch (IOException e) {
            throw FileErrors.of("write", path, e);
        }
    }

    @Override
    public void truncate(long length) throws IOException {
        FileErrors.naming("truncate", path, () -> channel().truncate(length));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOGGER.warn("page file cannot be closed: file={} cause={}", path, FileErrors.describe(e));
        }
    }
}
