package io.epona.journal.disk;

import io.epona.logging.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A file backed by a {@link FileChannel}. Interrupting a thread in one of its methods closes it. */
final class FileChannelDiskFile implements DiskFile {
    private final FileChannel channel;
    private volatile Path path;

    FileChannelDiskFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    @Override
    public int read(long offset, ByteBuffer destination) throws IOException {
        int total = 0;
        try {
            while (destination.hasRemaining()) {
                int count = channel.read(destination, offset + total);
                if (count < 0) {
                    break;
                }
                total += count;
            }
        } catch (IOException e) {
            throw FileErrors.of("read", path, e);
        }
        return total;
    }

    @Override
    public void write(long offset, ByteBuffer source) throws IOException {
        long at = offset;
        try {
            while (source.hasRemaining()) {
                at += channel.write(source, at);
            }
        } catch (IOException e) {
            throw FileErrors.of("write", path, e);
        }
    }

    @Override
    public void force() throws IOException {
        try {
            channel.force(false);
        } catch (IOException e) {
            throw FileErrors.of("fsync", path, e);
        }
    }

    @Override
    public void onRenamed(String name) {
        path = path.resolveSibling(name);
    }

    @Override
    public long length() throws IOException {
        return FileErrors.naming("read", path, channel::size);
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } catch (IOException e) {
            throw FileErrors.of("close", path, e);
        }
    }
}
