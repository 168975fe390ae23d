package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.disk.WriteFailureClassifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A locked directory whose free space does not show its quota, and whose failures all have the same text. Thread-safe.
 */
final class QuotaDisk implements StorageDirectory {
    final SimulatedDisk disk = new SimulatedDisk();
    /** How many more writes to segments and spares fail halfway, for a shortage that has ended before any probe. */
    final AtomicInteger briefShortages = new AtomicInteger();

    volatile Fault fault = Fault.NONE;
    volatile String type = "ext4";
    volatile boolean compressesZeros;

    /** The operations that the disk refuses. */
    enum Fault {
        NONE,
        GROWTH,
        NEW_FILES,
        OPENS,
        WRITES,
        FSYNCS,
        SEGMENT_WRITES
    }

    QuotaDisk() {
        disk.put("journal.pid", new byte[] {'4', '2'});
    }

    private void failIf(Fault expected, boolean applies) throws IOException {
        if (fault == expected && applies) {
            throw new IOException("Fehler");
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        failIf(Fault.OPENS, true);
        failIf(Fault.NEW_FILES, !list().contains(name));
        return new FailingFile(
                disk.open(name), !name.equals("journal.pid") && !name.equals(WriteFailureClassifier.PROBE_FILE));
    }

    @Override
    public DiskFile openToRead(String name) throws IOException {
        return disk.openToRead(name);
    }

    @Override
    public List<String> list() {
        return disk.list();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void sync() throws IOException {
        disk.sync();
    }

    @Override
    public long usableSpace() {
        return disk.usableSpace();
    }

    @Override
    public String type() {
        return type;
    }

    private final class FailingFile implements DiskFile {
        private final DiskFile file;
        private final boolean isSegment;

        FailingFile(DiskFile file, boolean isSegment) {
            this.file = file;
            this.isSegment = isSegment;
        }

        @Override
        public void write(long offset, ByteBuffer source) throws IOException {
            failIf(Fault.WRITES, true);
            failIf(Fault.SEGMENT_WRITES, isSegment);
            boolean needsSpace = !compressesZeros || !source.equals(ByteBuffer.allocate(source.remaining()));
            failIf(Fault.GROWTH, needsSpace && offset + source.remaining() > file.length());
            if (isSegment && briefShortages.getAndUpdate(count -> Math.max(0, count - 1)) > 0) {
                int half = source.remaining() / 2;
                file.write(offset, source.slice(source.position(), half));
                source.position(source.position() + half);
                throw new IOException("Fehler");
            }
            file.write(offset, source);
        }

        @Override
        public void force() throws IOException {
            failIf(Fault.FSYNCS, true);
            file.force();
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
