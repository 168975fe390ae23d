package io.epona.cluster.raft;

import io.aeron.LogBuffers;
import io.aeron.driver.buffer.LogFactory;
import io.aeron.driver.buffer.RawLog;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.epona.cluster.base.NodeSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps the buffers of Aeron's streams in the memory of this process. Aeron would create a file of up to 48 MiB in
 * shared memory for each stream. Every election opens streams, so a node could follow for months and then find that
 * directory deleted or full.
 *
 * <p>Each buffer is a copy-on-write mapping of one open, unlinked file of zeros. Unlike a direct buffer, it takes
 * memory only where it is written, and does not count towards the JVM's limit.
 *
 * <p>The exceptions are the two small streams of {@link #SHARED_CHANNEL}, which the launch opens. Confined to the Raft
 * thread.
 */
final class PrivateLogBuffers implements LogFactory {
    /** The driver tells a factory nothing else about a stream, so no other channel may have this term length. */
    static final int SHARED_TERM_LENGTH = 128 << 10;

    /**
     * The consensus module's control channel. It has files, since {@code cluster status} uses it from another process.
     */
    static final String SHARED_CHANNEL = "aeron:ipc?term-length=" + SHARED_TERM_LENGTH;

    private static final int FILL_LENGTH = 64 << 10;

    private final Path directory;
    private final FileChannel zeros;
    private final Map<String, Log> byName = new HashMap<>();

    /**
     * Creates the file of zeros. It is not sparse, since a memory file system allocates a page even to read a hole.
     *
     * @param directory for the files of the shared streams
     */
    PrivateLogBuffers(Path directory, Path file) throws IOException {
        this.directory = directory;
        zeros = FileChannel.open(
                file,
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        try {
            ByteBuffer block = ByteBuffer.allocate(FILL_LENGTH);
            while (zeros.position() < NodeSettings.LOG_TERM_LENGTH) {
                zeros.write(block.clear());
            }
        } catch (IOException e) {
            zeros.close();
            throw new IOException("shared memory cannot be written: file=" + file + " cause=" + e.getMessage(), e);
        }
    }

    @Override
    public RawLog newPublication(long correlationId, int termLength, boolean isSparse) {
        return termLength == SHARED_TERM_LENGTH
                ? newShared(correlationId)
                : newImage(correlationId, termLength, isSparse);
    }

    /** The file has Aeron's layout: the terms, and then the metadata. */
    private Log newShared(long correlationId) {
        Path file = directory.resolve(correlationId + ".logbuffer");
        int length =
                LogBufferDescriptor.PARTITION_COUNT * SHARED_TERM_LENGTH + LogBufferDescriptor.LOG_META_DATA_LENGTH;
        try (FileChannel channel = FileChannel.open(
                Files.write(file, new byte[length]), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return add(new Log(
                    file.toString(),
                    SHARED_TERM_LENGTH,
                    (offset, size) -> channel.map(FileChannel.MapMode.READ_WRITE, offset, size)));
        } catch (IOException e) {
            throw new UncheckedIOException("shared memory cannot be written: file=" + file, e);
        }
    }

    private Log add(Log log) {
        byName.put(log.name, log);
        return log;
    }

    @Override
    public RawLog newImage(long correlationId, int termLength, boolean isSparse) {
        try {
            return add(new Log(
                    Long.toString(correlationId),
                    termLength,
                    (_, size) -> zeros.map(FileChannel.MapMode.PRIVATE, 0, size)));
        } catch (IOException e) {
            throw new UncheckedIOException("no memory for a stream: termLength=" + termLength, e);
        }
    }

    /** Returns a client's view of the buffer with a {@link RawLog#fileName}. */
    LogBuffers open(String name) {
        Log log = byName.get(name);
        if (log == null || !isOpen(log.metaData)) {
            throw new IllegalStateException("stream has ended: id=" + name);
        }
        UnsafeBuffer view = new UnsafeBuffer(log.mappedMetaData);
        log.views.add(view);
        return AeronInternals.newLogBuffers(log.sliceTerms(), view);
    }

    /** Unmaps the buffers that the driver and all clients have closed, and returns how many remain. */
    int reclaim() {
        byName.values().removeIf(Log::unmapIfClosed);
        return byName.size();
    }

    private static boolean isOpen(UnsafeBuffer view) {
        return view.capacity() > 0;
    }

    /**
     * Leaves a buffer that is still open to the garbage collector, since an access to an unmapped one would crash the
     * JVM.
     */
    @Override
    public void close() {
        reclaim();
        CloseHelper.close(zeros);
    }

    private interface Mapper {
        ByteBuffer map(long offset, int length) throws IOException;
    }

    private static final class Log implements RawLog {
        private final String name;
        private final ByteBuffer[] mappedTerms = new ByteBuffer[LogBufferDescriptor.PARTITION_COUNT];
        private final ByteBuffer mappedMetaData;
        private final UnsafeBuffer[] terms = new UnsafeBuffer[LogBufferDescriptor.PARTITION_COUNT];
        private final UnsafeBuffer metaData = new UnsafeBuffer(0, 0);

        /** The driver and each client have a view of the metadata, which they empty when they close the buffer. */
        private final List<UnsafeBuffer> views = new ArrayList<>(List.of(metaData));

        Log(String name, int termLength, Mapper mapper) throws IOException {
            this.name = name;
            for (int index = 0; index < mappedTerms.length; index++) {
                mappedTerms[index] = mapper.map((long) index * termLength, termLength);
            }
            mappedMetaData =
                    mapper.map((long) mappedTerms.length * termLength, LogBufferDescriptor.LOG_META_DATA_LENGTH);
            metaData.wrap(mappedMetaData);
            Arrays.setAll(terms, index -> new UnsafeBuffer(mappedTerms[index]));
        }

        boolean unmapIfClosed() {
            views.removeIf(view -> !isOpen(view));
            if (views.isEmpty()) {
                Arrays.stream(mappedTerms).forEach(BufferUtil::free);
                BufferUtil.free(mappedMetaData);
            }
            return views.isEmpty();
        }

        @Override
        public int termLength() {
            return mappedTerms[0].capacity();
        }

        @Override
        public UnsafeBuffer[] termBuffers() {
            return terms;
        }

        @Override
        public UnsafeBuffer metaData() {
            return metaData;
        }

        @Override
        public ByteBuffer[] sliceTerms() {
            return Arrays.stream(mappedTerms).map(ByteBuffer::slice).toArray(ByteBuffer[]::new);
        }

        @Override
        public String fileName() {
            return name;
        }

        @Override
        public boolean free() {
            close();
            return true;
        }

        @Override
        public void close() {
            metaData.wrap(0, 0);
            Arrays.stream(terms).forEach(term -> term.wrap(0, 0));
        }
    }
}
