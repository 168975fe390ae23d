package io.epona.journal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** A file backed by a {@link FileChannel}. Interrupting a thread in one of its methods closes it. */
final class FileChannelDiskFile implements DiskFile {
    private final FileChannel channel;

    FileChannelDiskFile(FileChannel channel) {
        this.channel = channel;
    }

    @Override
    public int read(long offset, ByteBuffer destination) throws IOException {
        int total = 0;
        while (destination.hasRemaining()) {
            int count = channel.read(destination, offset + total);
            if (count < 0) {
                break;
            }
            total += count;
        }
        return total;
    }

    @Override
    public void write(long offset, ByteBuffer source) throws IOException {
        long at = offset;
        while (source.hasRemaining()) {
            at += channel.write(source, at);
        }
    }

    @Override
    public void force() throws IOException {
        channel.force(false);
    }

    @Override
    public long length() throws IOException {
        return channel.size();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
