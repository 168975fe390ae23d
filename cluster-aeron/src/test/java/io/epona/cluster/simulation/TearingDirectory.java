package io.epona.cluster.simulation;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.disk.StorageDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The real directory of a Raft log. It remembers what the unsynced writes have replaced, so that a power loss can undo
 * any of their sectors.
 */
public final class TearingDirectory implements StorageDirectory {
    private static final int SECTOR_LENGTH = 512;

    private final StorageDirectory files;
    private final Fsync onFsync;
    private final List<Write> unsynced = new ArrayList<>();

    /** Runs before each fsync of the log, and may fail it. */
    @FunctionalInterface
    public interface Fsync {
        void run() throws IOException;
    }

    private record Write(String name, long offset, byte[] former) {
        long position() {
            return Long.parseLong(name.substring(name.indexOf('-') + 1, name.indexOf('.'))) + offset;
        }
    }

    public TearingDirectory(Path directory, Fsync onFsync) {
        files = new FileSystemDirectory(directory);
        this.onFsync = onFsync;
    }

    /** The position in the log from which a power loss may undo writes; {@link Long#MAX_VALUE} if all are synced. */
    public long unsyncedPosition() {
        return unsynced.isEmpty() ? Long.MAX_VALUE : unsynced.getFirst().position();
    }

    /** Undoes none, some or all of the unsynced sectors in this directory, or in a copy of it. */
    public void tear(Path directory, Random random) throws IOException {
        int lostPercent = List.of(0, 5, 50, 100).get(random.nextInt(4));
        for (Write write : unsynced) {
            try (RandomAccessFile file =
                    new RandomAccessFile(directory.resolve(write.name).toFile(), "rw")) {
                int from = 0;
                while (from < write.former.length) {
                    long offset = write.offset + from;
                    int length = (int) Math.min(write.former.length - from, SECTOR_LENGTH - offset % SECTOR_LENGTH);
                    if (random.nextInt(100) < lostPercent) {
                        file.seek(offset);
                        file.write(write.former, from, length);
                    }
                    from += length;
                }
            }
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return name.endsWith(".rec") ? new LogFile(name, files.open(name)) : files.open(name);
    }

    @Override
    public DiskFile openToRead(String name) throws IOException {
        return files.openToRead(name);
    }

    @Override
    public List<String> list() throws IOException {
        return files.list();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        files.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        files.delete(name);
    }

    @Override
    public void sync() throws IOException {
        files.sync();
    }

    @Override
    public long usableSpace() throws IOException {
        return files.usableSpace();
    }

    @Override
    public String type() throws IOException {
        return files.type();
    }

    private final class LogFile implements DiskFile {
        private final String name;
        private final DiskFile file;

        LogFile(String name, DiskFile file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public void write(long offset, ByteBuffer source) throws IOException {
            // The write that gives a new file its size changes no byte.
            if (offset < file.length()) {
                byte[] former = new byte[source.remaining()];
                file.read(offset, ByteBuffer.wrap(former));
                unsynced.add(new Write(name, offset, former));
            }
            file.write(offset, source);
        }

        @Override
        public void force() throws IOException {
            onFsync.run();
            unsynced.removeIf(write -> write.name.equals(name));
        }

        @Override
        public int read(long offset, ByteBuffer destination) throws IOException {
            return file.read(offset, destination);
        }

        @Override
        public long length() throws IOException {
            return file.length();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
