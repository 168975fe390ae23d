package io.epona.journal;

import io.epona.buffer.NioBuffer;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.OutOfSpaceException;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.job.JobRetry;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;

/**
 * Writes one checkpoint. The owner collects blocks in chunks of memory. The pipeline thread checksums each full chunk
 * and writes it to a temporary file. The file replaces the previous checkpoint only once the log is synced up to
 * everything that the blocks may reflect.
 */
final class BackgroundCheckpointWriter implements CheckpointWriter {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BackgroundCheckpointWriter.class);
    /** Larger blocks get their own chunk. */
    private static final int CHUNK_LENGTH = CheckpointFormat.blockLength(1024 * 1024);

    private static final int PENDING_LIMIT = 4;

    private final StorageDirectory directory;
    private final SegmentFileMaintenanceThread maintenance;
    private final LongSupplier appendPosition;
    private final Queue<Chunk> freeChunks;
    private final long journalId;
    private final long startPosition;
    private final long createdMs;

    // Owner thread
    private Chunk chunk;
    private long blockCount;
    private long contentLength;
    private long length = CheckpointFormat.HEADER_LENGTH;
    private boolean hasEnded;

    private final AtomicInteger pendingCount = new AtomicInteger();
    private volatile boolean isDone;
    private volatile Throwable failure;
    private volatile long retryDelayMs;

    // Pipeline thread
    private final JobRetry retry;
    private final CheckpointFormat.BlockChecksum checksum;
    private DiskFile file;
    private long offset = CheckpointFormat.HEADER_LENGTH;
    private long index;

    /**
     * @param retry shared by successive checkpoints
     * @param freeChunks a thread-safe pool that they share too
     */
    BackgroundCheckpointWriter(
            StorageDirectory directory,
            SegmentFileMaintenanceThread maintenance,
            JobRetry retry,
            LongSupplier appendPosition,
            Queue<Chunk> freeChunks,
            long journalId,
            long createdMs) {
        this.freeChunks = freeChunks;
        this.directory = directory;
        this.maintenance = maintenance;
        this.retry = retry;
        this.appendPosition = appendPosition;
        this.journalId = journalId;
        this.createdMs = createdMs;
        startPosition = appendPosition.getAsLong();
        checksum = new CheckpointFormat.BlockChecksum(journalId, startPosition);
    }

    @Override
    public boolean isSaturated() {
        return pendingCount.get() >= PENDING_LIMIT;
    }

    @Override
    public void write(DirectBuffer buffer, int blockOffset, int blockLength) {
        if (blockLength < 1 || blockLength > MAX_BLOCK_LENGTH) {
            throw new IllegalArgumentException(
                    "length is out of range: length=" + blockLength + " range=1.." + MAX_BLOCK_LENGTH);
        }
        if (hasEnded) {
            throw new IllegalStateException("checkpoint has ended: startPosition=" + startPosition);
        }
        if (isDone) {
            // The checkpoint has failed, so further blocks are discarded.
            return;
        }
        int start = start(blockLength);
        chunk.view.putBytes(start + CheckpointFormat.BLOCK_HEADER_LENGTH, buffer, blockOffset, blockLength);
        blockCount++;
        contentLength += blockLength;
    }

    /** Lays out a block without its content, and returns where it starts in the chunk. */
    private int start(int blockLength) {
        int fileLength = CheckpointFormat.blockLength(blockLength);
        if (chunk != null && chunk.used + fileLength > chunk.bytes.capacity()) {
            submit();
        }
        if (chunk == null && fileLength <= CHUNK_LENGTH) {
            chunk = freeChunks.poll();
        }
        if (chunk == null) {
            chunk = new Chunk(Math.max(CHUNK_LENGTH, fileLength));
        }
        int start = chunk.used;
        chunk.used += fileLength;
        length += fileLength;
        // Zero the last word first: part of it is padding, and the content overwrites the rest.
        chunk.view.putLong(chunk.used - Long.BYTES, 0);
        chunk.view.putInt(start + CheckpointFormat.LENGTH_OFFSET, blockLength);
        return start;
    }

    private void submit() {
        Chunk full = chunk;
        chunk = null;
        pendingCount.incrementAndGet();
        maintenance.execute(() -> writeChunk(full));
    }

    @Override
    public void commit() {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        if (isDone) {
            return;
        }
        int start = start(0);
        chunk.view.putLong(start + CheckpointFormat.BLOCK_COUNT_OFFSET, blockCount);
        chunk.view.putLong(start + CheckpointFormat.CONTENT_LENGTH_OFFSET, contentLength);
        submit();
        long endPosition = appendPosition.getAsLong();
        maintenance.execute(() -> finish(endPosition));
    }

    @Override
    public void abandon() {
        if (!hasEnded) {
            hasEnded = true;
            chunk = null;
            maintenance.execute(() -> stop(null));
        }
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public Throwable failure() {
        return failure;
    }

    @Override
    public long retryDelayMs() {
        return retryDelayMs;
    }

    @Override
    public long length() {
        return length;
    }

    private void writeChunk(Chunk full) {
        if (!isDone) {
            try {
                if (!maintenance.hasRoomForFile(full.used)) {
                    throw new OutOfSpaceException("the journal's reserve needs the space", null);
                } else if (file == null) {
                    create();
                }
                seal(full);
                file.write(offset, full.bytes.limit(full.used));
                offset += full.used;
            } catch (IOException e) {
                fail(maintenance.classifier().classify(e, full.used));
            }
        }
        release(full);
        pendingCount.decrementAndGet();
    }

    private void release(Chunk done) {
        done.used = 0;
        done.bytes.clear();
        if (freeChunks.size() <= PENDING_LIMIT && done.bytes.capacity() == CHUNK_LENGTH) {
            freeChunks.add(done);
        }
    }

    private void create() throws IOException {
        if (directory.list().contains(CheckpointFormat.TEMPORARY_FILE)) {
            directory.delete(CheckpointFormat.TEMPORARY_FILE);
        }
        file = maintenance.limiter().limit(directory.open(CheckpointFormat.TEMPORARY_FILE));
    }

    private void seal(Chunk full) {
        int at = 0;
        while (at < full.used) {
            full.bytes.putInt(at + CheckpointFormat.CRC_OFFSET, checksum.compute(full.bytes, at, index));
            at += CheckpointFormat.blockLength(full.bytes.getInt(at + CheckpointFormat.LENGTH_OFFSET));
            index++;
        }
    }

    private void finish(long endPosition) {
        if (isDone) {
            return;
        }
        try {
            var header = new CheckpointFormat.Header(journalId, startPosition, endPosition, createdMs);
            file.write(0, header.encode());
            file.force();
            maintenance.whenSynced(endPosition, () -> replace(endPosition));
        } catch (IOException e) {
            fail(e);
        }
    }

    private void replace(long endPosition) {
        if (isDone) {
            return;
        }
        try {
            file.close();
            directory.rename(CheckpointFormat.TEMPORARY_FILE, CheckpointFormat.FILE);
            directory.sync();
            LOGGER.debug(
                    "checkpoint written: directory={} startPosition={} endPosition={} length={}",
                    directory,
                    startPosition,
                    endPosition,
                    offset);
            retry.onSuccess();
            isDone = true;
        } catch (IOException e) {
            fail(e);
        }
    }

    /** The next attempt writes a new file, so no failed fsync is repeated. */
    private void fail(IOException cause) {
        if (cause instanceof OutOfSpaceException) {
            stop(cause);
        } else {
            retryDelayMs = retry.onFailure(cause);
            discard(cause);
        }
    }

    /** Pipeline thread: aborts an unfinished checkpoint. The reason is null if it was abandoned. */
    void stop(Throwable reason) {
        if (isDone) {
            return;
        }
        if (reason != null) {
            LOGGER.warn("checkpoint cannot be written: directory={} cause={}", directory, reason.getMessage());
        }
        discard(reason);
    }

    private void discard(Throwable reason) {
        failure = reason;
        try {
            if (file != null) {
                file.close();
            }
            if (directory.list().contains(CheckpointFormat.TEMPORARY_FILE)) {
                directory.delete(CheckpointFormat.TEMPORARY_FILE);
            }
        } catch (IOException e) {
            // The next checkpoint or startup deletes it.
            LOGGER.debug(
                    "checkpoint cannot be deleted: directory={} file={}",
                    directory,
                    CheckpointFormat.TEMPORARY_FILE,
                    e);
        }
        isDone = true;
    }

    /** Memory for at least one block. */
    static final class Chunk {
        private final ByteBuffer bytes;
        private final NioBuffer view = new NioBuffer();
        private int used;

        Chunk(int length) {
            bytes = ByteBuffer.allocateDirect(length).order(ByteOrder.LITTLE_ENDIAN);
            view.wrap(bytes.duplicate());
        }
    }
}
