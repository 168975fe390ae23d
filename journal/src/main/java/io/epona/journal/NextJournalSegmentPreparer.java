package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.OutOfSpaceException;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.disk.WriteFailureClassifier;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.job.JobRetry;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.JournalCapacity;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SpareSegmentPool;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Prepares the file that the log rolls to when its newest segment is full. Its header and its segment name are both
 * synced before any record is written to it. So a roll waits for no fsync, and no crash leaves a spare file with
 * records whose positions the log will reuse.
 *
 * <p>The header marks the segment as not started. At most one file, the newest, is marked so: the next file is not
 * named until the newest segment's header, which is overwritten when that segment starts, is durable.
 *
 * <p>The writer calls {@link #begin}, any thread may call {@link #awaitedHeader} and {@link #allow}, and the pipeline
 * thread calls the rest.
 */
final class NextJournalSegmentPreparer {
    /** The temporary name of a sparse segment file, which is not zero-filled first, while it gets its header. */
    static final String SPARSE_FILE = "hole.tmp";

    private static final AsyncLogger LOGGER = AsyncLogger.of(NextJournalSegmentPreparer.class);

    /**
     * With space for this many segments, a sparse file is safe: it covers the rest of the newest segment, this one, and
     * other writers.
     */
    private static final int AMPLE_SEGMENTS = 5;

    private final StorageDirectory directory;
    private final JournalConfig config;
    private final SpareSegmentPool pool;
    private final DiskFullSegmentReserve reserve;
    private final JournalCapacity capacity;
    private final WriteFailureClassifier classifier;
    private final JobRetry retry;
    private final Runnable wakePipeline;

    // Guarded by this
    private SegmentHeader header;
    private boolean isAllowed = true;
    private DiskFile file;
    private SpareSegmentPool.Spare spare;
    private boolean isUrgent;
    private boolean hasGivenUp;
    private boolean hasEnded;
    private boolean hasFailedPermanently;
    private IOException failure;
    /**
     * The consecutive failures that were not for lack of space. A single one may be a shortage that ended before its
     * probe.
     */
    private long errorCount;

    /** @param wakePipeline causes {@link #step} to be called soon */
    NextJournalSegmentPreparer(
            StorageDirectory directory,
            JournalConfig config,
            SpareSegmentPool pool,
            DiskFullSegmentReserve reserve,
            JournalCapacity capacity,
            WriteFailureClassifier classifier,
            SegmentHeader newest,
            BackgroundJobs jobs,
            Runnable wakePipeline) {
        this.directory = directory;
        this.config = config;
        this.pool = pool;
        this.reserve = reserve;
        this.capacity = capacity;
        this.classifier = classifier;
        this.wakePipeline = wakePipeline;
        retry = jobs.newRetry("segment preparation");
        header = following(newest);
    }

    private SegmentHeader following(SegmentHeader newest) {
        return newest.next(config.clock().millis(), config.segmentLength());
    }

    /** The header of the segment that the writer is waiting for, or null. */
    synchronized SegmentHeader awaitedHeader() {
        return isUrgent ? header : null;
    }

    /** Called when the newest segment's header is durable, so that the next one may be prepared. */
    void allow() {
        synchronized (this) {
            isAllowed = true;
        }
        wakePipeline.run();
    }

    /**
     * Writer thread: starts the segment, waiting for its file if necessary. The header is written but not synced; until
     * it is durable, no record after it is. If the first record is larger than the file, the file is extended before
     * the header says so, so a crash in between leaves a segment that has not started.
     *
     * @param pipelineStep runs the pipeline during the wait; null if the pipeline has a thread
     * @throws OutOfSpaceException if the disk has no room for the segment; the call may be repeated
     */
    DiskFile begin(SegmentHeader begun, Runnable pipelineStep) throws IOException {
        DiskFile taken;
        long formerBase;
        synchronized (this) {
            if (file == null) {
                await(pipelineStep);
            }
            if (begun.basePosition() != header.basePosition()) {
                throw new IllegalStateException(
                        "another segment is prepared: expected=" + begun.fileName() + " prepared=" + header.fileName());
            }
            if (begun.segmentLength() > header.segmentLength()) {
                extend(begun.segmentLength());
            }
            taken = file;
            formerBase = spare == null ? SegmentHeader.NO_FORMER : spare.formerBase();
            // An extension is sparse, and still counts as free space.
            pool.onBegun(header.nextBasePosition());
            header = following(begun);
            isAllowed = false;
            release();
        }
        // The reserve has lost a spare.
        wakePipeline.run();
        try {
            // Fails if the file was removed since it was named: records in it must not be reported as durable.
            directory.openToRead(begun.fileName()).close();
            writeHeader(taken, begun.withFormerBase(formerBase));
        } catch (IOException e) {
            close(taken);
            throw e;
        }
        return taken;
    }

    private void extend(int length) throws IOException {
        classifier.write(file, length - 1, ByteBuffer.allocate(1), length - header.segmentLength());
    }

    private void release() {
        file = null;
        spare = null;
        pool.name(null);
    }

    private void await(Runnable pipelineStep) throws IOException {
        isUrgent = true;
        hasGivenUp = false;
        wakePipeline.run();
        try {
            while (file == null && !hasGivenUp && !hasEnded) {
                if (pipelineStep == null) {
                    wait(TimeUnit.NANOSECONDS.toMillis(DiskFullSegmentReserve.RETRY_NS));
                } else {
                    pipelineStep.run();
                }
            }
        } catch (InterruptedException e) {
            throw new IOException("interrupted while a segment was prepared: directory=" + directory, e);
        } finally {
            isUrgent = false;
        }
        if (file == null) {
            String message = "cannot prepare a segment: directory=" + directory + " length=" + config.segmentLength()
                    + " usableSpace=" + directory.usableSpace();
            // The reserve goes on trying, so its failure is more recent than one that may have been a lack of space.
            IOException ofReserve = reserve.lastFailure();
            boolean isOutdated = errorCount <= 1 && !hasFailedPermanently && ofReserve != null;
            IOException cause = failure == null || isOutdated ? ofReserve : failure;
            throw cause instanceof OutOfSpaceException && !hasFailedPermanently && !hasEnded
                    ? new OutOfSpaceException(message, cause)
                    : new IOException(message, cause);
        }
    }

    /** The newest segment's header may be lost, so no further segment is prepared. */
    synchronized void failPermanently(IOException cause) {
        failure = cause;
        hasFailedPermanently = true;
        hasGivenUp = true;
        notifyAll();
    }

    /** Fails the writer's wait, because no file can be provided. */
    synchronized void giveUp(SegmentHeader urgent) {
        // If the writer got that segment, it may be waiting for a later one by now.
        if (urgent == header) {
            hasGivenUp = true;
            notifyAll();
        }
    }

    /**
     * Prepares the file from a spare or as a sparse file, if possible.
     *
     * @param isDiskBusy whether there is no time to zero-fill a file, or to replace a sparse file with a spare
     * @return the nanoseconds until the next attempt, or {@link DiskFullSegmentReserve#NOTHING_TO_DO}
     */
    long step(boolean isDiskBusy) {
        SegmentHeader wanted;
        SpareSegmentPool.Spare taken;
        DiskFile hole = null;
        boolean isAwaited;
        synchronized (this) {
            isAwaited = isUrgent;
            boolean isGoodEnough = file != null && (spare != null || isDiskBusy || isUrgent);
            if (isGoodEnough || !isAllowed) {
                return DiskFullSegmentReserve.NOTHING_TO_DO;
            } else if (errorCount > 1 && !isUrgent && retry.isPaused()) {
                // Each attempt costs a spare, which the reserve fills again at once.
                return DiskFullSegmentReserve.RETRY_NS;
            }
            // A sparse file serves a busy disk as well, and there is no time to replace an extra spare.
            taken = pool.take(isDiskBusy && !isUrgent ? pool.extraCount() : 0);
            if (taken != null) {
                // From here on the writer would have to wait, so a segment that has started is never touched.
                hole = file;
                release();
            }
            if (file != null || taken == null && !isDiskBusy && !isUrgent) {
                return DiskFullSegmentReserve.NOTHING_TO_DO;
            }
            wanted = header;
        }
        try {
            prepare(wanted, taken, hole);
            return DiskFullSegmentReserve.NOTHING_TO_DO;
        } catch (IOException e) {
            return fail(wanted, classifier.classify(e, SegmentHeader.LENGTH), isAwaited);
        }
    }

    private void prepare(SegmentHeader wanted, SpareSegmentPool.Spare taken, DiskFile hole) throws IOException {
        if (hole != null) {
            hole.close();
        }
        if (taken != null) {
            publish(
                    installAsSegment(openSpare(taken.name()), taken.name(), wanted.withFormerBase(taken.formerBase())),
                    taken);
        } else if (capacity.unallocated(0) >= (long) AMPLE_SEGMENTS * config.segmentLength()) {
            publish(installAsSegment(createSparseFile(directory, config.segmentLength()), SPARSE_FILE, wanted), null);
        }
    }

    /**
     * Handles a failed attempt. The journal fails only when it needs the segment: a waiting writer gives up only after
     * an attempt that was made for it and was not the first.
     *
     * @return the nanoseconds until the next attempt
     */
    private synchronized long fail(SegmentHeader wanted, IOException cause, boolean isAwaited) {
        boolean isFirst = failure == null;
        if (!(cause instanceof OutOfSpaceException)) {
            retry.onFailure(cause);
        } else if (isFirst) {
            LOGGER.warn(
                    "next segment cannot be prepared: directory={} segment={}", directory, wanted.fileName(), cause);
        }
        failure = cause;
        errorCount = cause instanceof OutOfSpaceException ? 0 : errorCount + 1;
        if (isFirst || errorCount == 1 || isUrgent && !isAwaited) {
            return 0;
        }
        hasGivenUp = true;
        notifyAll();
        return DiskFullSegmentReserve.RETRY_NS;
    }

    private synchronized void publish(DiskFile newFile, SpareSegmentPool.Spare newSpare) {
        file = newFile;
        spare = newSpare;
        pool.name(newSpare);
        failure = null;
        errorCount = 0;
        retry.onSuccess();
        notifyAll();
    }

    /** A spare that cannot be opened has left the pool, and would take its space until the next start. */
    private DiskFile openSpare(String name) throws IOException {
        try {
            return directory.open(name);
        } catch (IOException e) {
            delete(name);
            throw e;
        }
    }

    /** A file that cannot be named is deleted, since its state is unknown. */
    private DiskFile installAsSegment(DiskFile newFile, String name, SegmentHeader newHeader) throws IOException {
        try {
            installAsSegment(directory, newFile, name, newHeader);
            return newFile;
        } catch (IOException e) {
            IOException classified = classifier.classify(e, SegmentHeader.LENGTH);
            close(newFile);
            delete(name);
            delete(newHeader.fileName());
            throw classified;
        }
    }

    private void delete(String name) {
        try {
            if (directory.list().contains(name)) {
                directory.delete(name);
            }
        } catch (IOException e) {
            LOGGER.warn("prepared segment cannot be deleted: directory={} file={}", directory, name, e);
        }
    }

    private void close(DiskFile closed) {
        try {
            closed.close();
        } catch (IOException e) {
            LOGGER.warn("prepared segment cannot be closed: directory={}", directory, e);
        }
    }

    /** Creates a sparse file of the segment size. */
    static DiskFile createSparseFile(StorageDirectory directory, int length) throws IOException {
        DiskFile hole = directory.open(SPARSE_FILE);
        try {
            hole.write(length - 1, ByteBuffer.allocate(1));
        } catch (IOException e) {
            hole.close();
            throw e;
        }
        return hole;
    }

    /** Syncs the header and then gives the file its segment name, so that no segment is ever seen without a header. */
    static void installAsSegment(StorageDirectory directory, DiskFile file, String name, SegmentHeader header)
            throws IOException {
        writeHeader(file, header);
        file.force();
        directory.rename(name, header.fileName());
        file.onRenamed(header.fileName());
        directory.sync();
    }

    /** Writes the whole first page, which has no records yet, so that the kernel need not read it. */
    private static void writeHeader(DiskFile file, SegmentHeader header) throws IOException {
        file.write(
                0,
                ByteBuffer.allocate(DiskFile.PAGE_LENGTH).put(header.encode()).clear());
    }

    /** On close, returns the unused file to the spares, or deletes it if it is sparse. */
    void returnToPool() {
        DiskFile left;
        SpareSegmentPool.Spare leftSpare;
        String name;
        synchronized (this) {
            left = file;
            leftSpare = spare;
            name = header.fileName();
            release();
        }
        if (left == null) {
            return;
        }
        close(left);
        try {
            if (leftSpare == null) {
                directory.delete(name);
            } else {
                directory.rename(name, leftSpare.name());
            }
            directory.sync();
        } catch (IOException e) {
            // Recovery cleans this up too.
            LOGGER.warn("cannot release the prepared segment: directory={} file={}", directory, name, e);
        }
    }

    /** Closes the file, if there is one, and stops preparing segments. */
    synchronized void end() {
        hasEnded = true;
        if (file != null) {
            close(file);
            release();
        }
        notifyAll();
    }
}
